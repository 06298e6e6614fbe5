// Runs the chosen tasks at one size, and sends each result to the parent process. Exits with 1 if a task has failed.
import { rest } from "../../tests/process/lib/wait.mjs";
import { say } from "../day/rows.mjs";
import { isSmokeTest } from "../smoke.mjs";
import { listTasks } from "./catalogue.mjs";
import { Dataset } from "./dataset.mjs";
import { measure } from "./meter.mjs";

/** @typedef {import("./meter.mjs").Task} Task */
/** @typedef {{ size: string, seed: number, filter: string, interfaces: string[], maxSeconds: number }} Plan */

/** @type {Plan} */
const { size, seed, filter, interfaces, maxSeconds } = JSON.parse(process.argv[2]);
const data = new Dataset(/** @type {Dataset["size"]} */ (size), seed);

/** @param {Task} task */
async function attempt(task) {
  const trial = await task.prepare(data);
  try {
    return await measure(data, trial, 1000 * maxSeconds);
  } finally {
    await trial.cleanUp?.();
  }
}

/** The gap that each feature has had in an earlier interface. @type {Map<string, number>} */
const knownGaps = new Map();

/**
 * Repeats a short task whose gap is surprising, because the node's background work may have fallen into it. The web
 * client is not repeated, because it would answer from its cache.
 * @param {Task} task
 */
async function bestAttempt(task) {
  let best = await attempt(task);
  if (task.via === "web" || isSmokeTest) return best;
  const expected = Math.max(3, 1.2 * (knownGaps.get(task.name) ?? 0));
  for (let repeats = 0; repeats < 2 && best.gap > expected && best.ms < 300; ++repeats) {
    await rest(150);
    const next = await attempt(task);
    // If another interface has been faster, two similar results can both include background work.
    const isConfirmed = !knownGaps.has(task.name) && Math.abs(next.gap / best.gap - 1) < 0.2;
    if (next.gap < best.gap) best = next;
    if (isConfirmed) break;
  }
  knownGaps.set(task.name, best.gap);
  return best;
}

/** @param {Task} task */
async function runTask(task) {
  const { name, via } = task;
  const began = performance.now();
  try {
    const result = { name, via, size, ...(await bestAttempt(task)) };
    await new Promise(resolve => process.send?.(result, resolve));
  } catch (error) {
    say(`FAILED: ${name} (${via}, ${size}): ${/** @type {Error} */ (error).message}`);
    process.exitCode = 1;
  }
  const seconds = Math.round((performance.now() - began) / 1000);
  if (seconds >= 3) say(`  ${name} (${via}, ${size}) took ${seconds} s`);
}

const tasks = listTasks().filter(({ name, via }) => new RegExp(filter, "i").test(name) && interfaces.includes(via));
try {
  say(`${size} size: storing the data`);
  await data.start();
  for (const [index, task] of tasks.entries()) {
    if (task.via !== tasks[index - 1]?.via) {
      await data.release();
      say(`${size} size: ${task.via}, ${index} of ${tasks.length} tasks done`);
    }
    await runTask(task);
  }
} finally {
  await data.stop();
}
// Keep-alive connections through the link would keep the process running.
process.exit();
