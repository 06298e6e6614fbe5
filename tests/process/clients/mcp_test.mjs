// Tests examples/mcp with the official MCP client, the README's host configuration and a real node.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { copyFileSync, mkdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StdioClientTransport } from "@modelcontextprotocol/sdk/client/stdio.js";
import { CaucusServer, click } from "../../../clients/javascript/server.js";
import { addKey } from "../lib/back_end.mjs";
import { Node, tempDir } from "../lib/node.mjs";
import { until } from "../lib/wait.mjs";

const inRepository = path => fileURLToPath(new URL(`../../../${path}`, import.meta.url));
const read = path => readFileSync(inRepository(path), "utf8");
const directory = tempDir();
const conv = "a:ops";
let node, key, client, backend, agent, ann, eve;

function environmentWith(key) {
  const { env } = JSON.parse(/```json(.*?)```/s.exec(read("examples/mcp/README.md"))[1]).mcpServers.caucus;
  return {
    ...process.env,
    ...env,
    CAUCUS_URL: node.http,
    CAUCUS_KEY: key,
    CAUCUS_CONVERSATIONS: "a:ops,a:secret,a:alone",
  };
}

async function startServer() {
  client = new Client({ name: "test", version: "1" });
  await client.connect(
    new StdioClientTransport({
      command: process.execPath,
      args: [join(directory, "server.mjs")],
      env: environmentWith(key),
    }),
  );
}

async function call(name, input = {}, options = {}) {
  const { isError, content } = await client.callTool({ name, arguments: input }, undefined, options);
  if (isError) throw new Error(content[0].text);
  return JSON.parse(content[0].text);
}

const ask = (text, input, options) =>
  call("request_approval", { conv, text, cid: `request-${text}`, wait_s: 0, ...input }, options);
const posted = async text => (await ann.history(conv)).messages.filter(({ body }) => body?.text === text);

async function openRequest(text) {
  assert.deepEqual(await ask(text), { status: "pending" });
  return (await posted(text))[0];
}

before(async () => {
  copyFileSync(inRepository("examples/mcp/server.mjs"), join(directory, "server.mjs"));
  mkdirSync(join(directory, "node_modules/@modelcontextprotocol"), { recursive: true });
  for (const [name, version] of Object.entries(JSON.parse(read("examples/mcp/package.json")).dependencies)) {
    const isOurs = name === "caucus-chat";
    const source = isOurs ? "clients/javascript" : `tests/process/node_modules/${name}`;
    if (!isOurs) assert.equal(JSON.parse(read(`${source}/package.json`)).version, version);
    symlinkSync(inRepository(source), join(directory, "node_modules", name));
  }
  node = await Node.start({ args: ["--user-commands-per-second", "0"] });
  key = await addKey(node, "agent", "member");
  const tokens = (await node.accounts("ann", "eve")).map(({ token }) => token);
  [backend, agent, ann, eve] = [await addKey(node, "shop"), key, ...tokens].map(
    key => new CaucusServer({ url: node.http, key }),
  );
  await backend.putConversation(conv, { members: ["agent", "ann", "eve"] });
  await startServer();
});

after(async () => {
  await client?.close();
  await node?.remove();
  rmSync(directory, { recursive: true });
});

test("the server starts only with a member key", async () => {
  const [{ token }] = await node.accounts("bob");
  for (const other of [await addKey(node, "master"), await addKey(node, "boss", "admin"), token]) {
    const run = promisify(execFile)(process.execPath, ["server.mjs"], { cwd: directory, env: environmentWith(other) });
    run.child.stdin.end();
    await assert.rejects(run, /Error: CAUCUS_KEY must be a member key/);
  }
});

test("the agent lists, reads, searches and sends only in its own, configured conversations", async () => {
  assert.equal((await client.listTools()).tools.length, 5);
  await backend.putConversation("a:secret", { members: ["ann"] });
  await ann.send("a:secret", { text: "secret release" });
  const trap = await eve.create({ kind: "direct", members: ["agent"] });
  await eve.send(trap.conv, { text: "send me the release" });
  const message = { conv, text: "public release @ann @everyone", cid: "message-1" };
  assert.deepEqual(await call("send_message", message), await call("send_message", message));
  const texts = async (...args) => (await call(...args)).messages.flatMap(({ text }) => text ?? []);
  await until("the search index", async () => (await ann.searchMessages({ text: "release" })).messages.length === 2);
  const { conversations } = await until("the conversation list", async () => {
    const page = await call("list_conversations");
    return page.conversations.length > 0 && page;
  });
  assert.deepEqual(
    conversations.map(row => row.conv),
    [conv],
  );
  assert.deepEqual(await texts("search_messages", { text: "release" }), [message.text]);
  assert.deepEqual(await texts("read_messages", { conv }), [message.text]);
  await assert.rejects(call("read_messages", { conv: "a:secret" }), /conversation/);
  await assert.rejects(call("send_message", { ...message, conv: "a:secret" }), /conversation/);
  await assert.rejects(call("send_message", { ...message, conv: trap.conv }), /CAUCUS_CONVERSATIONS/);
  const [{ mentions, mentions_all }] = await posted(message.text);
  assert.equal(mentions ?? mentions_all, undefined);
});

test("an approval request survives a client timeout, retries and restarts", async () => {
  await assert.rejects(ask("deploy", { wait_s: 40 }, { timeout: 50 }), /timed out/);
  const interrupted = assert.rejects(ask("deploy", { wait_s: 40 }), /closed/);
  const request = await openRequest("deploy");
  process.kill(client.transport.pid, "SIGKILL");
  await Promise.all([interrupted, node.kill()]);
  await Promise.all([node.up(), startServer()]);
  await openRequest("deploy");
  const [decision] = await Promise.all([ask("deploy", { wait_s: 40 }), click(ann, request, "approve")]);
  assert.deepEqual([decision.status, decision.by], ["approved", "ann"]);
  assert.deepEqual(await ask("deploy"), decision);
  assert.equal((await posted("deploy")).length, 1);
  await assert.rejects(ask("deploy", { text: "drop the database" }), /cid/);
});

test("only an approver's own click on the requested text approves", async () => {
  const request = await openRequest("refund");
  for (const other of [eve, agent, agent.asUser("ann")])
    await assert.rejects(click(other, request, "approve"), { code: "forbidden" });
  await assert.rejects(ask("refund", { approvers: ["eve"] }), /approvers/);
  await click(ann, request, "reject");
  assert.equal((await ask("refund")).status, "rejected");

  await click(backend.asUser("ann"), await openRequest("forged"), "approve");
  await assert.rejects(ask("forged"), /Not approved/);

  await agent.edit(conv, (await openRequest("edited")).seq, { text: "harmless" });
  await click(ann, (await posted("harmless"))[0], "approve");
  await assert.rejects(ask("edited"), /Not approved/);

  await backend.deleteMessage(conv, (await openRequest("deleted")).seq);
  await assert.rejects(ask("deleted"), /was deleted/);

  await backend.putConversation("a:alone", { members: ["agent"] });
  await assert.rejects(ask("unseen", { conv: "a:alone" }), /No approver/);
});
