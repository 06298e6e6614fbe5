// Measures the traffic and Raft log entries that one message causes, including receipts, with the
// real SDK.
import { randomUUID } from "node:crypto";
import WebSocket from "ws";
import { CaucusClient } from "../../../../clients/javascript/caucus.js";
import { addKey } from "../back_end.mjs";
import { Client } from "../client.mjs";
import { mint } from "../token.mjs";
import { parallel, rest, until } from "../wait.mjs";

async function createGroup(node, users) {
  const name = `m${randomUUID().slice(0, 8)}`;
  const token = await addKey(node, name);
  const service = await until("the key", () => Client.open(node, { user: name, token }).catch(() => null));
  const members = Array.from({ length: users }, (_, i) => `${name}-${i}`);
  const conv = `a:${name}`;
  await parallel(members, 16, user => service.ask("user.put", { user }));
  await service.ask("conv.put", { conv, members });
  service.terminate();
  return { conv, members };
}

/// A WebSocket class that adds the packets of both directions to the list.
function recordingSocket(packets) {
  const record = frame => packets.push(...[JSON.parse(frame)].flat());
  return class extends WebSocket {
    constructor(...args) {
      super(...args);
      this.on("message", record);
    }

    send(frame) {
      record(frame);
      super.send(frame);
    }
  };
}

/// Returns the total number of entries in the node's Raft logs, once it stops changing. The default pause between
/// polls is longer than the time for which the SDK or the node delays a receipt.
export async function settledEntries(node, pause = 600) {
  let count;
  await until(
    "quiet logs",
    async () => {
      const before = count;
      count = Number(/^caucus_log_writer_entries_per_batch_sum (\S+)$/m.exec(await node.metrics())[1]);
      return count === before;
    },
    { pause },
  );
  return count;
}

/// Sends 100 bytes to a group of `people` online users. After delivery, `readers` of them read the
/// message within `spreadMs`. The returned `bytes` counts both directions.
export async function countMessageMarks(node, { userCount, readers, spreadMs }) {
  const { conv, members } = await createGroup(node, userCount);
  const packets = [];
  const count = fits => packets.filter(fits).length;
  const hasResponse = () => count(({ re }) => re) >= count(({ rid }) => rid);
  const clients = members.map(
    user => new CaucusClient({ url: node.ws, token: mint(node, user).token, WebSocket: recordingSocket(packets) }),
  );
  try {
    await parallel(clients, 16, client => {
      client.connect();
      return until("the group", () => client.state === "online" && client.conversations.get(conv)?.unknown === false);
    });
    const entriesBefore = await settledEntries(node);
    packets.length = 0;
    const { seq } = await clients[0].send(conv, { text: "x".repeat(89) });
    await until("the message", () => count(({ ev }) => ev === "message") === userCount);
    await settledEntries(node);
    await until("the delivered marks", hasResponse);
    await Promise.all(
      clients.slice(1, readers + 1).map(async (client, i) => {
        await rest((i * spreadMs) / readers);
        client.markRead(conv, seq);
      }),
    );
    await until("the read marks", () => count(({ op }) => op === "mark.read") >= readers && hasResponse());
    return {
      logEntries: (await settledEntries(node)) - entriesBefore,
      events: count(({ ev }) => ev),
      markEvents: count(({ ev }) => ev === "mark"),
      deliveredMarks: count(({ op }) => op === "mark.delivered"),
      bytes: JSON.stringify(packets).length,
    };
  } finally {
    for (const client of clients) client.close();
  }
}
