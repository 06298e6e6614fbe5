// Measures how 100 MB uploads affect other users' message latency and the
// node's memory. Quiet and busy rounds alternate. curl sends the bytes, so that
// this process only measures. scripts/bench/upload.sh runs it.
import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { Client } from "../tests/process/lib/client.mjs";
import { Node, tempDir } from "../tests/process/lib/node.mjs";
import { rest } from "../tests/process/lib/wait.mjs";
import { sized } from "./smoke.mjs";

const size = sized(100e6, 2e6);
const directory = tempDir();
const file = join(directory, "large");
const run = promisify(execFile);
const round = number => Math.round(10 * number) / 10;
const percentile = (times, share) => round(times.sort((a, b) => a - b)[Math.floor(share * times.length)]);

/// `rate`: bytes per second; 0: unlimited.
async function upload(node, token, conv, rate) {
  const headers = { authorization: `Bearer ${token}`, "tus-resumable": "1.0.0" };
  const made = await fetch(`${node.http}/api/v1/uploads`, {
    method: "POST",
    headers: { ...headers, "upload-length": size, "upload-metadata": `conv ${btoa(conv)}` },
  });
  if (!made.ok) throw new Error(await made.text());
  Object.assign(headers, { "upload-offset": 0, "content-type": "application/offset+octet-stream" });
  await run("curl", [
    "-fsS",
    "-X",
    "PATCH",
    "-T",
    file,
    "--limit-rate",
    rate,
    ...Object.entries(headers).flatMap(header => ["-H", header.join(": ")]),
    new URL(made.headers.get("location"), made.url).href,
  ]);
}

/// Sends a message every 2 ms until `work` ends. Returns the ms that each took.
async function timeSends(client, conv, work) {
  const times = [];
  const timer = setInterval(() => {
    const began = performance.now();
    times.push(client.send(conv, "hello").then(() => performance.now() - began));
  }, 2);
  await work.finally(() => clearInterval(timer));
  return Promise.all(times);
}

writeFileSync(file, randomBytes(size));
await run("sync", [file]);
const node = await Node.start({ args: ["--commands-per-second", "0", "--user-commands-per-second", "0"] });
try {
  const [ann, ...uploaders] = await node.accounts("ann", "bob", "eve");
  const client = await Client.open(node, ann);
  const { conv } = await client.ask("conv.create", { kind: "group", title: "Files", members: ["bob", "eve"] });
  await timeSends(client, conv, rest(sized(2000, 50)));
  for (const rate of [12.5e6, 0]) {
    const { token } = uploaders.pop();
    const rounds = rate === 0 ? 6 : 3;
    const quiet = [],
      busy = [];
    let ms = 0,
      growth = 0;
    for (let i = 0; i < rounds; ++i) {
      quiet.push(...(await timeSends(client, conv, rest(sized(3000, 50)))));
      const began = performance.now(),
        rss = node.rss();
      const watch = setInterval(() => {
        growth = Math.max(growth, node.rss() - rss);
      }, 50);
      busy.push(
        ...(await timeSends(client, conv, upload(node, token, conv, rate)).finally(() => clearInterval(watch))),
      );
      ms += performance.now() - began;
    }
    console.log(
      JSON.stringify({
        mb_per_s: round((rounds * size) / ms / 1000),
        rss_growth_mb: round(growth / 1e6),
        quiet_p50_ms: percentile(quiet, 0.5),
        busy_p50_ms: percentile(busy, 0.5),
        quiet_p99_ms: percentile(quiet, 0.99),
        busy_p99_ms: percentile(busy, 0.99),
      }),
    );
  }
} finally {
  rmSync(directory, { recursive: true });
  await node.remove();
}
