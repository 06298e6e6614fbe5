// The adapter process, and the users, group and proxy of one scenario.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { rmSync } from "node:fs";
import { createInterface } from "node:readline";
import { inspect } from "node:util";
import { addKey, backEnd } from "../lib/back_end.mjs";
import { Node, tempDir } from "../lib/node.mjs";
import { mint } from "../lib/token.mjs";
import { until } from "../lib/wait.mjs";
import { FaultProxy } from "./fault_proxy.mjs";

export async function startServer(t) {
  const node = await Node.start();
  t.after(() => node.remove());
  return { node, key: await addKey(node, "backend") };
}

export class Adapter {
  reports = [];
  /// Why the adapter is unusable, or null.
  failure = null;
  #command;
  #child;

  constructor(t, command) {
    this.#command = command;
    this.start();
    t.after(() => this.kill());
  }

  start() {
    // Use a process group, so that `kill` also reaches the child of a launcher such as `go run`.
    const child = spawn(this.#command[0], this.#command.slice(1), {
      stdio: ["pipe", "pipe", "inherit"],
      detached: true,
    });
    this.#child = child;
    child.on("error", error => (this.failure = `cannot start the adapter: ${error.message}`));
    child.on("exit", (code, signal) => (this.failure = `the adapter exited with ${signal ?? code}`));
    child.stdin.on("error", () => {}); // an `exit` event follows
    createInterface(child.stdout).on("line", line => {
      try {
        this.reports.push(JSON.parse(line));
      } catch {
        this.failure = `the adapter printed a line that is not JSON: ${line}`;
      }
    });
  }

  write(input) {
    this.#child.stdin.write(`${JSON.stringify(input)}\n`);
  }

  kill() {
    const { pid, exitCode, signalCode } = this.#child.removeAllListeners("exit");
    if (pid && exitCode === null && signalCode === null) process.kill(-pid, "SIGKILL");
  }
}

/// `user` is the user of the client under test. `peer` is another member of the group `conv`, and
/// bypasses the proxy.
export class Fixture {
  user = `client-${randomUUID()}`;
  peer = `peer-${randomUUID()}`;
  proxy = new FaultProxy();
  #dir = tempDir();
  #checked = { messages: 0, stored: 0 };

  constructor({ node, key }, adapter) {
    Object.assign(this, { node, key, adapter, token: mint(node, this.user).token });
  }

  async run(scenario) {
    await this.proxy.listen(this.node);
    try {
      for (const user of [this.user, this.peer]) await this.asBackend("user.put", { user, restricted: false });
      this.conv = await this.addGroup();
      await scenario(this, this.proxy);
    } finally {
      this.instruct("close");
      this.proxy.close();
      rmSync(this.#dir, { recursive: true });
    }
  }

  until(what, probe, ms) {
    return until(what, () => (this.adapter.failure ? assert.fail(this.adapter.failure) : probe()), { ms, pause: 100 });
  }

  // -- the server -------------------------------------------------------------

  /// Runs a command that must succeed. Retries temporary errors, as when a group is still being deleted.
  asBackend(op, fields) {
    return this.until(`${op} to succeed`, async () => {
      const { ok, err } = await backEnd(this.node, this.key)("POST", "commands", { op, ...fields });
      assert(ok || err.retry, `${op}: ${inspect(err)}`);
      return ok;
    });
  }

  asPeer(op, fields) {
    return this.asBackend(op, { as: this.peer, conv: this.conv, ...fields });
  }

  async addGroup(conv = `a:${randomUUID()}`) {
    await this.asBackend("conv.put", { conv, title: "Conformance", members: [this.user, this.peer] });
    await this.until("the group to be listed", async () =>
      (await this.asBackend("conv.list", { as: this.user })).conversations.some(row => row.conv === conv),
    );
    return conv;
  }

  /// Sends a message as the peer.
  post(text, fields) {
    return this.asPeer("msg.send", { cid: randomUUID(), body: { text }, ...fields });
  }

  /// Sends many messages as the peer. Returns their texts.
  async postBacklog(length, conv = this.conv) {
    const texts = Array.from({ length }, (_, i) => `backlog ${i}`);
    const commands = texts.map(text => ({ op: "msg.send", as: this.peer, conv, cid: text, body: { text } }));
    while (commands.length > 0)
      for (const { err } of await backEnd(this.node, this.key)("POST", "commands", commands.splice(0, 64)))
        assert.ifError(err);
    return texts;
  }

  /// The messages that the client's user has sent.
  async stored(conv = this.conv) {
    const { messages } = await this.asPeer("msg.history", { conv, limit: 100 });
    return messages.filter(({ from, body }) => body && from === this.user);
  }

  // -- the client -------------------------------------------------------------

  instruct(action, fields) {
    this.adapter.write({ client: this.user, do: action, ...fields });
  }

  reports(name) {
    return this.adapter.reports.filter(({ client, report }) => client === this.user && report === name);
  }

  awaitReport(name) {
    return this.until(`the report "${name}"`, () => this.reports(name)[0]);
  }

  /// Starts a client, and waits until it has received a message.
  async connect() {
    this.instruct("connect", { url: this.proxy.url, token: this.token });
    await this.awaitReport("ready");
    await this.expectMessages();
  }

  runBot() {
    this.instruct("run_bot", { url: this.proxy.url, token: this.token, dir: this.#dir });
  }

  /// Makes the client send a message. Returns the report `sent` or `failed`.
  send(text, conv = this.conv) {
    const { length } = this.adapter.reports;
    const isOutcome = one => one.client === this.user && one.report !== "message" && one.text === text;
    this.instruct("send", { conv, text });
    return this.until(`the outcome of sending "${text.slice(0, 20)}"`, () =>
      this.adapter.reports.slice(length).find(isOutcome),
    );
  }

  /// Disconnects the client while `work` runs. Returns the result of `work`.
  async whileOffline(work) {
    this.proxy.isDown = true;
    this.proxy.cut();
    const result = await work();
    this.proxy.isDown = false;
    return result;
  }

  /// Sends a message as the peer, and withholds its event from the client. Returns that event.
  async postUnseen(text) {
    let withheld;
    this.proxy.onEvent = event => {
      if (event.body?.text !== text) return event;
      withheld = event;
    };
    await this.post(text);
    return this.until("the node's event", () => withheld);
  }

  // -- assertions, each about what is new since its previous call --------------

  /// Asserts that the client reports exactly these messages. A final message exposes late duplicates.
  async expectMessages(...texts) {
    const read = () => this.reports("message").map(({ text }) => text);
    await this.#expect("messages", read, texts);
    await this.post("end");
    await this.#expect("messages", read, ["end"]);
  }

  /// Asserts that the node has stored exactly these messages from the client's user.
  expectStored(...texts) {
    return this.#expect("stored", async () => (await this.stored()).map(({ body }) => body.text), texts);
  }

  /// Like `expectStored`, for a bot. A final message exposes late duplicates.
  async expectReplies(...texts) {
    await this.expectStored(...texts);
    await this.post("end");
    await this.expectStored("re: end");
  }

  async #expect(kind, read, expected) {
    let actual;
    await this.until(
      () =>
        `${kind} ${inspect(expected, { maxArrayLength: 10 })}, but found ${inspect(actual, { maxArrayLength: 10 })}`,
      async () => (actual = (await read()).slice(this.#checked[kind])).length >= expected.length,
    );
    assert.deepEqual(actual, expected);
    this.#checked[kind] += expected.length;
  }
}
