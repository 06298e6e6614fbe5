// Writes a Slack export with one channel.
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { times } from "./dataset.mjs";

/** @typedef {Pick<import("./dataset.mjs").Dataset, "newId" | "newText" | "random">} Generator */

const MESSAGES_PER_DAY = 500;

/**
 * Returns the path of the zip file. With threads, every tenth message starts a thread of three replies.
 * @param {Generator} data
 * @param {{ dir: string, count: number, hasThreads: boolean }} options `count` is the number of messages
 */
export function writeSlackExport(data, { dir, count, hasThreads }) {
  const name = data.newId();
  const cwd = join(dir, name);
  mkdirSync(join(cwd, name), { recursive: true });
  /** @type {(file: string, content: unknown) => void} */
  const write = (file, content) => writeFileSync(join(cwd, file), JSON.stringify(content));
  const ids = times(10, () => `U${data.newId()}`);
  write(
    "users.json",
    ids.map(id => ({ id, name: id.slice(1) })),
  );
  write("channels.json", [{ id: `C${name}`, name, creator: ids[0], members: ids }]);
  const secondsOf = (/** @type {number} */ i) => 1_699_920_000 + Math.floor((86400 * i) / MESSAGES_PER_DAY);
  const messages = times(count, i => ({
    type: "message",
    user: data.random.pick(ids),
    ts: `${secondsOf(i)}.000100`,
    text: data.newText(),
    ...(hasThreads && i % 10 < 4 && { thread_ts: `${secondsOf(i - (i % 10))}.000100` }),
  }));
  for (let i = 0; i < messages.length; i += MESSAGES_PER_DAY) {
    const day = new Date(1000 * secondsOf(i)).toISOString().slice(0, 10);
    write(`${name}/${day}.json`, messages.slice(i, i + MESSAGES_PER_DAY));
  }
  execFileSync("python3", ["-m", "zipfile", "-c", `${cwd}.zip`, name, "users.json", "channels.json"], { cwd });
  return `${cwd}.zip`;
}
