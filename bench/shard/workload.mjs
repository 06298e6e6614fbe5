// Accounts and conversations that all belong to one shard, and the commands of their users.
import assert from "node:assert/strict";
import { randomInt } from "node:crypto";
import { password_hash } from "../../tests/process/lib/back_end.mjs";
import { Client } from "../../tests/process/lib/client.mjs";
import { idsInShard, shardOf } from "../../tests/process/lib/shards.mjs";
import { parallel } from "../../tests/process/lib/wait.mjs";
import { startPushService } from "../day/push_service.mjs";

const SHARD = 0;
/// A connection runs most set-up commands one at a time, so several are needed to share disk syncs.
const CONNECTIONS = 64;
/// The example subscription keys from RFC 8291.
const WEB_PUSH_KEYS = {
  p256dh: "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4",
  auth: "BTBZMqHH6r4Tts7J_aSIgg",
};
/// Receipts and edits refer to one of this many latest messages.
const RECENT = 1000;

const pick = items => items[randomInt(items.length)];
const sentence = () =>
  Array.from({ length: 10 }, () => `w${Math.floor(50_000 ** Math.random()).toString(36)}`).join(" ");

/// Yields { conv, users } for direct conversations that belong to the shard, as do their users.
function* pairsInShard() {
  const single = [];
  for (const user of idsInShard("u", SHARD)) {
    const idWith = other => `d:${[user, other].sort().join(":")}`;
    const at = single.findIndex(other => shardOf(idWith(other)) === SHARD);
    if (at < 0) single.push(user);
    else yield { conv: idWith(single[at]), users: [user, ...single.splice(at, 1)] };
  }
}

/// A backend sends most commands on behalf of the users, so that the load needs no connection for each user.
export class Workload {
  /// The delay of each push after its message, in ms. The caller may empty the list.
  pushDelays = [];
  /// For each user who awaits a push, when the message was sent.
  unpushed = new Map();
  #pairs = [];
  #recent = [];
  #sent = 0;
  #groupIds = idsInShard("a:", SHARD);

  static async start({ nodes, key }, pushService) {
    const workload = Object.assign(new Workload(), { nodes });
    workload.pushUrl = await startPushService(path => workload.#notePush(path.slice(1)), pushService);
    const open = (_, i) => Client.open(nodes[i % nodes.length], { user: "load", token: key });
    workload.clients = await Promise.all(Array.from({ length: CONNECTIONS }, open));
    return workload;
  }

  #notePush(user) {
    if (this.unpushed.has(user)) this.pushDelays.push(performance.now() - this.unpushed.get(user));
    this.unpushed.delete(user);
  }

  #ask(op, fields) {
    return pick(this.clients).ask(op, fields);
  }

  /// Adds this many accounts, each with a push device and a direct conversation that has one message.
  async addAccounts(count) {
    this.nextPairs ??= pairsInShard();
    await parallel(Array.from({ length: count / 2 }), 2 * CONNECTIONS, async () => {
      const pair = this.nextPairs.next().value;
      for (const user of pair.users) {
        await this.#ask("user.put", { user, password_hash, restricted: false });
        const url = `${this.pushUrl}/${user}`;
        await this.#ask("push.register", { as: user, device: "phone", kind: "webpush", url, ...WEB_PUSH_KEYS });
      }
      await this.#ask("conv.put", { conv: pair.conv });
      // A conversation's first message costs more than later ones.
      const messages = [{ from: pair.users[0], ts: Date.now(), cid: "first", body: { text: sentence() } }];
      await this.#ask("msg.import", { conv: pair.conv, messages });
      this.#pairs.push(pair);
    });
  }

  /// The conversations take turns, so that no two messages share a push.
  async send() {
    const number = this.#sent++;
    const { conv, users } = this.#pairs[number % this.#pairs.length];
    const [from, to] = randomInt(2) ? users : [...users].reverse();
    this.unpushed.set(to, performance.now());
    const { seq } = await this.#ask("msg.send", { as: from, conv, cid: `${number}`, body: { text: sentence() } });
    this.#recent[Math.min(number % RECENT, this.#recent.length)] = { conv, seq, from, to };
  }

  receipt() {
    const { conv, seq, to } = pick(this.#recent);
    this.unpushed.delete(to); // a message that is read needs no push
    return this.#ask("mark.read", { as: to, conv, seq });
  }

  edit() {
    const { conv, seq, from } = pick(this.#recent);
    return this.#ask("msg.edit", { as: from, conv, seq, body: { text: sentence() } });
  }

  createConversation() {
    const members = [0, 1].map(i => pick(this.#pairs).users[i]);
    return this.#ask("conv.put", { conv: this.#groupIds.next().value, members });
  }

  /// Logs in with a password, whose hash is cheap. Then connects with TLS, syncs and disconnects.
  async logIn() {
    const [node, user] = [pick(this.nodes), pick(this.#pairs).users[0]];
    const { status, body } = await node.post("/api/v1/login", { user, password: "password" });
    assert.equal(status, 200, JSON.stringify(body));
    const client = await Client.open(node, { user, token: body.token }, { active: false });
    await client.ask("sync", {});
    await client.close();
  }
}
