// Measures the traffic of the first screen and of a reconnect, with the real SDK and web client logic.
import { randomUUID } from "node:crypto";
import WebSocket from "ws";
import { CaucusServer } from "../../../../clients/javascript/server.js";
import { addKey } from "../back_end.mjs";
import { mint } from "../token.mjs";
import { HeadlessPage } from "../traffic/headless_page.mjs";
import { parallel, until } from "../wait.mjs";

/// Traffic counts as finished after this much silence, which is longer than the SDK delays a receipt or
/// a follow-up `sync`.
const quietMs = 1200;
/// The number of direct conversations at the top of the user's list, for which the web client shows
/// names and presence.
const partnerCount = 40;
const body = { text: "x".repeat(100) };

/// Counts the payload of all frames, in both directions.
class Meter {
  #counts;
  #pending = 0;
  #lastFrameAt = 0;

  constructor() {
    const meter = this;
    this.WebSocket = class extends WebSocket {
      constructor(...args) {
        super(...args);
        this.on("message", frame => meter.#count(frame));
      }

      send(frame) {
        meter.#count(frame);
        super.send(frame);
      }
    };
  }

  #count(frame) {
    this.#lastFrameAt = performance.now();
    this.#counts.bytes += Buffer.byteLength(frame);
    for (const { op, rid, re } of [JSON.parse(frame)].flat()) {
      if (op) this.#counts.ops.push(op);
      this.#pending += (rid !== undefined) - (re !== undefined);
    }
  }

  /// Connects the web client and waits until its traffic stops. Returns { bytes, ops }.
  async visit(page) {
    const counts = (this.#counts = { bytes: 0, ops: [] });
    page.connect();
    await until(
      "the page to fall silent",
      () => page.client.state === "online" && this.#pending === 0 && performance.now() - this.#lastFrameAt > quietMs,
    );
    page.disconnect();
    return counts;
  }
}

/// Gives the user conversations with one message each. Returns the newest group.
async function fillInbox(server, user, count) {
  const partners = Array.from({ length: partnerCount }, (_, i) => `${user}-${i}`);
  await parallel([user, ...partners], 16, id => server.putUser(id, { name: `Person ${id}`, restricted: false }));
  const groups = Array.from({ length: count - partnerCount }, (_, i) => `a:${user}-${i}`);
  await parallel(groups, 16, async (conv, i) => {
    const from = partners[i % partnerCount];
    await server.putConversation(conv, { title: conv, members: [user, from] });
    await server.send(conv, body, { from });
  });
  await parallel(partners, 16, async id => {
    const partner = server.asUser(id);
    const { conv } = await partner.create({ kind: "direct", members: [user] });
    await partner.send(conv, body);
    await server.asUser(user).addContact(id);
  });
  return groups.at(-1);
}

/// Returns { firstScreen, reconnect, afterMessage }, each with { bytes, ops }, measured with a
/// group open. `afterMessage` is a reconnect after a new message in the oldest conversation.
export async function countReconnect(node, { conversations }) {
  const user = `r${randomUUID().slice(0, 6)}`;
  const server = new CaucusServer({ url: node.http, key: await addKey(node, `${user}-key`) });
  const open = await fillInbox(server, user, conversations);
  const meter = new Meter();
  const page = new HeadlessPage(node.ws, mint(node, user).token, { WebSocket: meter.WebSocket });
  try {
    page.open(open);
    const firstScreen = await meter.visit(page);
    // Connect once without measuring, to move the sync cursor past the 100 delivery receipts that the
    // web client has just sent. In real use, the SDK's periodic `sync` does this.
    await meter.visit(page);
    const reconnect = await meter.visit(page);
    await server.send(`a:${user}-0`, body, { from: `${user}-0` });
    return { firstScreen, reconnect, afterMessage: await meter.visit(page) };
  } finally {
    page.disconnect();
  }
}
