// Deletes database files under a running node. The node must save what it still holds and warn, or else report
// the loss, also in its exit code.
import assert from "node:assert/strict";
import { existsSync, readdirSync, rmSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { adminAt } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { allThreadsStopped } from "../lib/faults/pause.mjs";
import { readAll } from "../lib/log.mjs";
import { Node } from "../lib/node.mjs";
import { parallel, until } from "../lib/wait.mjs";

/// Starts a node with messages in table files and in its write-ahead log.
async function startChat(t) {
  const node = await Node.start();
  t.after(() => node.remove());
  const [ann] = await node.accounts("ann");
  const withClient = async work => {
    const client = await Client.open(node, ann);
    return work(client).finally(() => client.terminate());
  };
  const { conv } = await withClient(client => client.ask("conv.create", { kind: "group", title: "t", members: [] }));
  const sent = [];
  const send = count =>
    withClient(client =>
      parallel(Array.from({ length: count }), 8, async () => {
        const text = `message ${Math.random()}`;
        sent[(await client.send(conv, text)).seq - 1] = text;
      }),
    );
  const restartsWhole = async () => {
    await node.up();
    const log = await withClient(client => readAll(client, conv));
    assert.deepEqual(
      log.inOrder().map(message => message.body.text),
      sent,
    );
  };
  await send(5);
  await node.stop();
  await node.up();
  await send(5);
  return { node, send, restartsWhole };
}

/// Pauses the node meanwhile, so that it creates no file in a directory that is being deleted.
async function damage(node, action) {
  process.kill(node.pid, "SIGSTOP");
  try {
    await allThreadsStopped(node);
    action();
  } finally {
    process.kill(node.pid, "SIGCONT");
  }
}

function changeFiles(node, pattern, action) {
  const names = readdirSync(join(node.data, "db")).filter(name => pattern.test(name));
  assert(names.length > 0);
  for (const name of names) action(join(node.data, "db", name));
}

const warns = (node, pattern) =>
  until(`a status with ${pattern}`, async () => {
    const { code, text } = await adminAt(node, "status");
    return code !== 0 && pattern.test(text);
  });

const deleteLogs = node => changeFiles(node, /\.log$/, rmSync);

test("messages survive the deletion of *.log, and status warns until a restart", async t => {
  const { node, send, restartsWhole } = await startChat(t);
  deleteLogs(node);
  await send(200);
  await warns(node, /deleted or truncated the write-ahead log[^]*restart the node/);
  await node.stop();
  await restartsWhole();
  await until("an OK status", async () => (await adminAt(node, "status")).code === 0);

  await t.test("also if the node is killed right after the next acknowledgement", async () => {
    await send(5);
    deleteLogs(node);
    await send(1);
    await node.kill();
    await restartsWhole();
  });

  await t.test("also if the node is stopped at once", async () => {
    await send(5);
    deleteLogs(node);
    await node.stop();
    await restartsWhole();
  });
});

test("an idle node writes its deleted database directory again", async t => {
  const { node, restartsWhole } = await startChat(t);
  await damage(node, () => rmSync(join(node.data, "db"), { recursive: true }));
  for (const files of ["table files", "the write-ahead log", "MANIFEST"])
    await warns(node, new RegExp(`deleted or truncated ${files}`));
  await node.kill();
  await restartsWhole();
});

test("after the data directory was deleted, messages and logins survive, and a stop reports the loss", async t => {
  const { node, restartsWhole } = await startChat(t);
  await damage(node, () => rmSync(node.data, { recursive: true }));
  await until("the signing key", () => existsSync(join(node.data, "token.key")));
  await warns(node, /the data directory was deleted/);
  await assert.rejects(node.stop(), /exit code 1/);
  assert.match(node.said, /msg=data_lost .*uploads/);
  await restartsWhole();
});

test("a stop exits with 1 if a table file is lost", async t => {
  const { node } = await startChat(t);
  // Any read of these files could terminate the node, so take one that only a start reads.
  const [oldest] = readdirSync(join(node.data, "db"))
    .filter(name => name.endsWith(".sst"))
    .sort();
  truncateSync(join(node.data, "db", oldest));
  await warns(node, /corrupt: .*\.sst/);
  await assert.rejects(node.stop(), /exit code 1/);
  assert.match(node.said, /msg=data_lost/);
});
