// Times a restore from a distant bucket. scripts/bench/restore.sh runs it.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { createServer } from "node:http";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { succeeds } from "../tests/process/files/album.mjs";
import { adminAt } from "../tests/process/lib/caucus.mjs";
import { Client } from "../tests/process/lib/client.mjs";
import { makeKey } from "../tests/process/lib/feed.mjs";
import { wordsIn } from "../tests/process/lib/files.mjs";
import { Node, binary, tempDir } from "../tests/process/lib/node.mjs";
import { oneOfEachShard } from "../tests/process/lib/shards.mjs";
import { rest } from "../tests/process/lib/wait.mjs";
import { printRows, say } from "./day/rows.mjs";
import { UNLIMITED } from "./generator.mjs";

const ROUND_TRIP_MS = 30;
const backups = Number(process.argv[3]);
const textOf = backup => `message-of-backup-${backup}`;
const place = tempDir();
const bucket = join(place, "bucket");

async function writeBackups() {
  const node = await Node.start({ args: UNLIMITED });
  try {
    const client = await Client.open(node, { user: "shop", token: await makeKey(node, "shop") });
    const convs = oneOfEachShard("a:");
    for (const conv of convs) await client.ask("conv.put", { conv });
    for (let i = 0; i <= backups; ++i) {
      if (i % 100 === 0) say(`writing backups: ${i} of ${backups}`);
      await Promise.all(convs.map(conv => client.send(conv, textOf(i))));
      await succeeds(adminAt(node, "backup", "--dir", bucket));
    }
  } finally {
    await node.remove();
  }
}

/// Returns [status, body] for an S3 request to the directory `bucket`. Ignores writes, and ranges, because all objects
/// are small.
function respond({ method, url }) {
  const { pathname, searchParams } = new URL(url, "http://bucket");
  if (method !== "GET") return [200, ""];
  if (!searchParams.has("list-type")) {
    const path = join(place, decodeURIComponent(pathname));
    return existsSync(path) ? [206, readFileSync(path)] : [404, "<Error><Code>NoSuchKey</Code></Error>"];
  }
  const [, directory, prefix] = /^(.*\/|)(.*)$/.exec(searchParams.get("prefix") ?? "");
  const items = readdirSync(join(bucket, directory), { withFileTypes: true })
    .filter(({ name }) => name.startsWith(prefix))
    .map(item =>
      item.isDirectory()
        ? `<CommonPrefixes><Prefix>${directory}${item.name}/</Prefix></CommonPrefixes>`
        : `<Contents><Key>${directory}${item.name}</Key></Contents>`,
    );
  return [200, `<ListBucketResult><IsTruncated>false</IsTruncated>${items.join("")}</ListBucketResult>`];
}

await writeBackups();
let requests = 0;
const server = createServer(async (request, response) => {
  ++requests;
  await Promise.all([once(request.resume(), "end"), rest(ROUND_TRIP_MS)]);
  const [status, body] = respond(request);
  response.writeHead(status, { "content-length": Buffer.byteLength(body) }).end(body);
});
await once(server.listen(0, "127.0.0.1").unref(), "listening");
const began = performance.now();
await promisify(execFile)(
  join(dirname(binary), "caucus"),
  ["admin", "restore", "--from", "s3://bucket", "--data", join(place, "restored"), "--give-up-signing-key"],
  {
    env: {
      ...process.env,
      AWS_ENDPOINT_URL: `http://127.0.0.1:${server.address().port}`,
      AWS_ACCESS_KEY_ID: "key",
      AWS_SECRET_ACCESS_KEY: "secret",
    },
  },
);
const seconds = (performance.now() - began) / 1000;
assert.deepEqual(await wordsIn(join(place, "restored"), [textOf(backups)]), [textOf(backups)]);
printRows([
  { name: "incremental backups", value: backups },
  { name: "requests to the bucket", value: requests },
  { name: "restore", value: seconds, unit: "s" },
]);
