// Uploads to three nodes behind a round-robin proxy with a base path.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { renameSync, rmSync, writeFileSync } from "node:fs";
import http from "node:http";
import { after, before, test } from "node:test";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { allThreadsStopped } from "../lib/faults/pause.mjs";
import { addressOf, download, upload } from "../lib/uploads.mjs";
import { rest, until } from "../lib/wait.mjs";

const bytes = randomBytes(1_000_000);
const chunkSize = 300_000;
let cluster, front, ann, client, conv;
let turn = 0;

const proxy = http.createServer((request, response) => {
  const node = cluster.alive[turn++ % cluster.alive.length];
  const { method, headers, url } = request;
  request
    .pipe(
      http.request(node.http + url.slice("/chat".length), { method, headers }, reply =>
        reply.pipe(response.writeHead(reply.statusCode, reply.headers)),
      ),
    )
    .on("error", () => response.destroy());
});

before(async () => {
  cluster = await Cluster.start(3);
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  front = { http: `http://127.0.0.1:${proxy.address().port}/chat` };
  [ann] = await cluster.nodes[0].accounts("ann");
  for (const node of cluster.nodes) // `client` ends up on the last node, which is not killed
    await until("uploads", async () => !(client = await Client.open(node, ann)).session.uploads.off, { pause: 500 });
  ({ conv } = await client.ask("conv.create", { kind: "group", title: "Files", members: [] }));
});
after(() => {
  proxy.close();
  proxy.closeAllConnections();
  return cluster?.remove();
});

async function checkOnAllNodes(id) {
  await client.send(conv, "a file", { files: [{ id }] });
  for (const node of cluster.alive) assert(bytes.equals(await download(node, ann.token, id)));
}

test("each request of an upload may reach another node", async () => {
  await checkOnAllNodes(await upload(front, ann.token, bytes, { conv }, { chunkSize, retryDelays: null }));
});

test("an upload is not acknowledged while the file store is down, and then needs only its last byte", async () => {
  const { filesDir } = cluster;
  const offsets = [];
  const onAfterResponse = (request, reply) => {
    if (request.getMethod() === "POST") {
      renameSync(filesDir, `${filesDir}.away`);
      writeFileSync(filesDir, "");
    } else if (request.getMethod() === "HEAD" && offsets.push(Number(reply.getHeader("Upload-Offset"))) === 1) {
      rmSync(filesDir);
      renameSync(`${filesDir}.away`, filesDir);
    }
  };
  await checkOnAllNodes(await upload(front, ann.token, bytes, { conv }, { onAfterResponse }));
  assert.equal(offsets[0], bytes.length - 1);
});

test("an upload restarts automatically when the node with the partial upload dies", async () => {
  const [victim] = cluster.nodes;
  const ids = [];
  const onAfterResponse = async (request, reply) => {
    if (reply.getStatus() === 201) ids.push(reply.getHeader("Location").split("/").at(-1));
    if (request.getMethod() === "PATCH" && victim.alive) await victim.kill();
  };
  turn = 0;
  await checkOnAllNodes(await upload(front, ann.token, bytes, { conv }, { chunkSize, onAfterResponse }));
  assert.equal(ids.length, 2);
  assert.equal(await client.rejection("file.info", { id: ids[0] }), "message_not_found");
});

test("a restarted node serves no file until it knows which signing keys were revoked", async () => {
  const [node, peer] = cluster.alive;
  const id = await upload(node, ann.token, bytes, { conv });
  const address = await addressOf(node, ann.token, id);
  await Promise.all([node.kill(), peer.kill()]);
  node.launch();
  await until("the node to wait for its peers", async () => /settings/.test(await node.readiness().catch(() => "")));
  assert.equal((await fetch(address)).status, 503);
  await peer.up();
  await node.ready();
  assert.equal((await fetch(address)).status, 200);
});

test("a paused node serves no file until it knows which signing keys were revoked", async () => {
  const [node, peer] = cluster.alive;
  const address = await addressOf(node, ann.token, await upload(node, ann.token, bytes, { conv }));
  process.kill(node.pid, "SIGSTOP");
  try {
    await allThreadsStopped(node);
    await peer.kill(); // leaves no quorum that could confirm the keys
    await rest(5000); // longer than `limits::stall_time_max`
  } finally {
    process.kill(node.pid, "SIGCONT");
  }
  assert.equal((await fetch(address)).status, 503);
  await peer.up();
  await until("the download", async () => (await fetch(address, { headers: { range: "bytes=0-0" } })).ok);
});
