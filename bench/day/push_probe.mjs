// Measures push notifications to offline users. The nodes need --push-private.
import { once } from "node:events";
import { createServer } from "node:http";
import { Client } from "../../tests/process/lib/client.mjs";
import { until } from "../../tests/process/lib/wait.mjs";
import { settledEntries } from "../../tests/process/lib/costs/marks.mjs";

const MEMBERS = Array.from({ length: 10 }, (_, i) => `offline-${i}`);
const GROUP = "a:offline";

/// A push service on loopback that only counts requests, and a group of ten offline users with a device each.
export class PushProbe {
  /// The requests to `url` and the paths below it.
  received = 0;
  #notified = new Set(); // the members who received a push since the last `notify`
  #client;
  #server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
    if (request.url.startsWith("/probe/")) this.#notified.add(request.url);
    else ++this.received;
    request.resume().on("end", () => response.writeHead(201, { "content-length": 0 }).end());
  });

  static async start({ nodes: [node], key }) {
    const probe = new PushProbe();
    await once(probe.#server.listen(0, "127.0.0.1").unref(), "listening");
    const client = (probe.#client = await Client.open(node, { user: "load", token: key }));
    for (const user of MEMBERS) {
      await client.ask("user.put", { user });
      const url = `${probe.url}/probe/${user}`;
      await client.ask("push.register", { as: user, device: "phone", kind: "webhook", url, secret: "s".repeat(16) });
    }
    await client.ask("conv.put", { conv: GROUP, members: MEMBERS });
    return probe;
  }

  get url() {
    return `http://127.0.0.1:${this.#server.address().port}`;
  }

  /// Sends a message to the group. Returns the seconds until every member has received a push.
  async notify() {
    const began = performance.now();
    this.#notified.clear();
    await this.#client.send(GROUP, "hello");
    await until("a push for every member", () => this.#notified.size === MEMBERS.length);
    return (performance.now() - began) / 1000;
  }

  /// Returns the Raft log entries that one message to the group causes on an otherwise idle node.
  async countEntries(node) {
    const quietMs = 3000; // longer than the node defers any write for a push
    await settledEntries(node, quietMs);
    await this.notify(); // the first message also leases ids
    const before = await settledEntries(node, quietMs);
    await this.notify();
    return (await settledEntries(node, quietMs)) - before;
  }
}
