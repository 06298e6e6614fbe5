// Tests the names of a node's threads, which `top -H` shows.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { Node } from "../lib/node.mjs";
import { until } from "../lib/wait.mjs";

/// The names of all threads except the main one.
function threadNames(pid) {
  const others = readdirSync(`/proc/${pid}/task`).filter(id => id !== `${pid}`);
  return others.flatMap(id => {
    try {
      return readFileSync(`/proc/${pid}/task/${id}/comm`, "utf8").trim();
    } catch {
      return []; // the thread has just ended
    }
  });
}

test("each thread is named after its work", async t => {
  const node = await Node.start({ args: ["--applier-threads", "3"] });
  t.after(() => node.remove());
  const wanted = [
    "io-0",
    "log-writer",
    "applier",
    "reader",
    "hasher",
    "controller",
    "maintenance",
    "metrics",
    "pusher",
    "http-sender",
  ];
  // A new thread needs a moment to name itself.
  await until("all threads have their names", () => {
    const names = threadNames(node.pid);
    // One unnamed thread is allowed: CAF's printer actor, which Caucus does not use.
    const unnamed = names.filter(name => name === "caf.thread");
    const appliers = names.filter(name => name === "applier");
    return wanted.every(name => names.includes(name)) && appliers.length === 3 && unnamed.length <= 1;
  });
  assert.equal(readFileSync(`/proc/${node.pid}/comm`, "utf8"), "caucusd\n");
});
