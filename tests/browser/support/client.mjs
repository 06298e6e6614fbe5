// Creates a client that is connected to a fake node.

import { CaucusClient } from "../../../clients/javascript/caucus.js";
import { FakeNode } from "./fake_node.mjs";
import { FakeTimers, settled } from "./fake_timers.mjs";

/** Longer than any timeout or backoff in the SDK. */
export const LONG_MS = 60_000;

export async function connected(node, options = {}) {
  const timers = new FakeTimers();
  const client = new CaucusClient({
    url: "ws://node/ws",
    token: "good",
    WebSocket: node.WebSocket,
    timers,
    random: () => 0.5,
    ...options,
  });
  const shown = [];
  client.on("messages", ({ messages }) => shown.push(...messages.map(({ body }) => body?.text))); // a deleted message has no body
  client.connect();
  await settled();
  return { client, timers, shown };
}

export class MemoryStorage {
  records = new Map();

  get text() {
    return [...this.records.values()].join("");
  }

  async update(change) {
    return (this.records = change(this.records));
  }
}

export function oneConversation(count = 0) {
  const node = new FakeNode();
  node.addConversation("c", count);
  return node;
}

/** A fake node with a group of Anna and Ben: {node, group}. */
export function oneGroup(count = 0, fields = {}) {
  const node = new FakeNode();
  const group = node.addConversation("c", count, { kind: "group", ...fields });
  group.users = new Map([
    ["anna", "owner"],
    ["ben", "member"],
  ]);
  return { node, group };
}

/** Drops the connection, and lets the client connect again. */
export async function reconnect(node, timers) {
  node.drop();
  await timers.advance(LONG_MS);
}
