// A user and a backend that work through one release's SDK during the whole upgrade.
import assert from "node:assert/strict";
import WebSocket from "ws";
import { password } from "../../lib/node.mjs";
import { rest, until } from "../../lib/wait.mjs";

const actions = [{ id: "yes", label: "Yes" }];

export class SdkUser {
  /// The seqs of the backend's messages: acknowledged, received by the user, and read from the feed.
  #sent = [];
  #received = [];
  #fed = [];
  #problems = [];
  #isOver = false;

  /// `build` comes from builds.mjs, and `key` is an API key named `shop`.
  static async start(build, nodes, key) {
    const user = new SdkUser();
    await user.#start(build, nodes, key);
    return user;
  }

  async #start({ name, sdk }, nodes, key) {
    this.sdk = sdk;
    this.conv = `a:${name}`;
    this.server = new sdk.CaucusServer({ url: nodes.map(node => node.http), key });
    await nodes[0].register(name);
    const { token } = await sdk.login(nodes[0].http, { user: name, password });
    await this.server.putConversation(this.conv, { members: [name] });
    this.client = new sdk.CaucusClient({ url: nodes.map(node => node.ws), token, WebSocket });
    this.client.on("messages", ({ messages }) => this.#received.push(...this.#seqsOf(messages)));
    for (const event of ["unauthorized", "restarted", "removed", "refused"])
      this.client.on(event, () => this.#problems.push(`${name}: ${event}`));
    const report = error => this.#problems.push(error);
    await new Promise(resolve => {
      this.client.on("ready", resolve);
      this.client.connect();
    });
    await new Promise((resolve, reject) =>
      this.#readFeed(resolve).catch(error => {
        report(error);
        reject(error);
      }),
    );
    this.chatting = this.#chat().catch(report);
  }

  #seqsOf(entries) {
    return entries
      .filter(({ ev = "message", conv, from }) => ev === "message" && conv === this.conv && from === "shop")
      .map(({ seq }) => seq);
  }

  async #readFeed(save) {
    for await (const event of this.server.events({ save })) {
      this.#fed.push(...this.#seqsOf([event]));
      if (event.conv === this.conv && event.body?.text === "Bye") return;
    }
  }

  async #chat() {
    const { client, server, conv, sdk } = this;
    while (!this.#isOver) {
      const { seq } = await server.send(conv, { text: "Pay?" }, { actions, once: true });
      this.#sent.push(seq);
      await sdk.click(client, { conv, seq }, "yes");
      assert.equal((await sdk.waitForDecision(server, { conv, seq })).action, "yes");
      const reply = await client.send(conv, { text: "Payed" }, undefined, { reply_to: seq });
      await client.edit(conv, reply.seq, { text: "Paid" });
      await client.deleteMessage(conv, reply.seq);
      await rest(500); // limits the request rate
    }
  }

  /// Checks that nothing failed, and that each message arrived once. Returns their number.
  async end() {
    this.#isOver = true;
    await this.chatting;
    assert.deepEqual(this.#problems, []);
    const { seq } = await this.server.send(this.conv, { text: "Bye" });
    for (const [reader, seqs] of [
      ["client", this.#received],
      ["feed", this.#fed],
    ]) {
      await until("the last message", () => seqs.includes(seq));
      assert.deepEqual(
        seqs,
        [...this.#sent, seq],
        `the ${reader} of ${this.conv} got ${seqs}, but not [${this.#sent.filter(sent => !seqs.includes(sent))}]`,
      );
    }
    return this.#sent.length;
  }

  close() {
    this.#isOver = true;
    this.client.close();
  }
}
