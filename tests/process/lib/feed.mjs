// Reads the event feed as a backend with an API key does.
import assert from "node:assert/strict";
import { adminToken } from "./token.mjs";
import { longMs, rest, until } from "./wait.mjs";

/// Creates an API key. Tries again while the Raft group that stores cluster metadata has no leader.
export async function makeKey(node, name, role = "service") {
  const { key } = await until(
    `a key on ${node.http}`,
    async () => {
      const reply = await fetch(`${node.http}/api/v1/admin/keys`, {
        method: "POST",
        headers: { authorization: `Bearer ${adminToken(node)}`, "content-type": "application/json" },
        body: JSON.stringify({ name, role }),
      });
      const body = await reply.json();
      if (reply.status === 503 || reply.status === 504) return null;
      assert(reply.ok, JSON.stringify(body));
      return body;
    },
    { pause: 100 },
  );
  return key;
}

/// Requests one page of the event feed. `query` has `after`, `limit`, `wait_s` and `types`.
export async function readEvents(node, key, query = {}) {
  const reply = await fetch(`${node.http}/api/v1/events?${new URLSearchParams(query)}`, {
    headers: { authorization: `Bearer ${key}` },
    signal: AbortSignal.timeout(longMs),
  });
  return { status: reply.status, body: await reply.json() };
}

/// Reads all events from `after` on, from any running node, until `stop`. Keeps
/// its cursor when a node dies.
export class FeedReader {
  events = [];
  problems = 0; // failed requests
  #over = false;

  constructor(nodes, key, after) {
    this.nodes = nodes;
    this.key = key;
    this.after = after;
    this.reading = this.#read();
    this.reading.catch(() => {}); // `stop` reports the error
  }

  async #read() {
    for (let i = 0; !this.#over; ++i) {
      const nodes = this.nodes();
      const reply = await readEvents(nodes[i % nodes.length], this.key, { after: this.after, wait_s: 1 }).catch(
        () => null,
      );
      if (reply?.status === 200) {
        this.events.push(...reply.body.events);
        this.after = reply.body.next;
        continue;
      }
      // Accept 401, because a node that has just started may not have received the API key yet.
      assert(!reply || [401, 503, 504].includes(reply.status), JSON.stringify(reply));
      ++this.problems;
      await rest(50);
    }
  }

  async stop() {
    this.#over = true;
    await this.reading;
  }
}
