// Writes more data to a conversation than its shard's Raft log retains. A replica that lacks the
// oldest log entries then needs a snapshot.
import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { Client } from "../client.mjs";
import { History, check } from "./history.mjs";
import { readAll } from "../log.mjs";
import { shardOf } from "../shards.mjs";
import { parallel, until } from "../wait.mjs";

const blobBytes = 16000; // a body may have 16 KiB, including the JSON around the blob
const width = 2; // few messages in flight, so that each becomes a separate Raft log entry

/// Keeps only a hash of each body, because all bodies would take too much
/// memory.
const digest = body => createHash("sha256").update(body.blob).digest("base64");

/// Names two users whose direct conversation belongs to this shard.
function pairIn(shard) {
  for (let i = 0; ; ++i) {
    const users = [`bulk-a${i}`, `bulk-b${i}`];
    if (shardOf(`d:${users.join(":")}`) === shard) return users;
  }
}

export class Bulk {
  history = new History();

  /// Creates a conversation in this shard and sends `bytes` of random text
  /// through `node`. Random text cannot be compressed. Every message is
  /// acknowledged.
  static async fill(node, shard, bytes) {
    const bulk = new Bulk();
    [bulk.account] = await node.accounts(...pairIn(shard));
    const client = await Client.open(node, bulk.account);
    const { conv } = await client.ask("conv.create", {
      kind: "direct",
      members: [bulk.account.user.replace("-a", "-b")],
    });
    bulk.conv = conv;
    await parallel(Array(Math.ceil(bytes / blobBytes)).fill(), width, (_, i) => bulk.#send(client, `${i}`));
    client.terminate();
    return bulk;
  }

  async #send(client, cid) {
    // Avoid the field `text`, which every node would add to its search index.
    const body = { blob: randomBytes((blobBytes * 3) / 4).toString("base64") };
    const record = this.history.invoked(this.account.user, this.conv, cid, digest(body));
    // The node may ask for a retry if the disk stalls.
    this.history.acknowledged(
      record,
      await until("an acknowledgement", () =>
        client
          .ask("msg.send", { conv: this.conv, cid, body })
          .catch(error => (error.retry ? null : Promise.reject(error))),
      ),
    );
    client.events.length = 0; // the sender also gets its own messages as events
  }

  /// Checks that each of these nodes stores every message, once and in one order. The shard must be
  /// idle, or followers would forward the history requests to the leader.
  async prove(nodes) {
    check(this.history, await Promise.all(nodes.map(node => this.#final(node))));
  }

  async #final(node) {
    const reads = () => node.counters("histories_read_here", "histories_passed");
    const before = await reads();
    const client = await Client.open(node, this.account);
    const messages = (await readAll(client, this.conv))
      .inOrder()
      .map(message => ({ ...message, body: digest(message.body) }));
    client.terminate();
    const [here, passed] = (await reads()).map((n, i) => n - before[i]);
    assert(here > passed, `${node.http} passed on ${passed} questions, and ${here} came from its own tables`);
    return { node: node.http, convs: new Map([[this.conv, { messages, marks: [] }]]) };
  }
}
