// Measures push notifications to offline users. The nodes need --push-private.
import { Client } from "../../tests/process/lib/client.mjs";
import { until } from "../../tests/process/lib/wait.mjs";
import { settledEntries } from "../../tests/process/lib/costs/marks.mjs";
import { startPushService } from "./push_service.mjs";

const MEMBERS = Array.from({ length: 10 }, (_, i) => `offline-${i}`);
const GROUP = "a:offline";

/// A push service on loopback that only counts requests, and a group of ten offline users with a device each.
export class PushProbe {
  /// The requests to `url` and the paths below it.
  received = 0;
  #notified = new Set(); // the members who received a push since the last `notify`
  #client;

  /// See `startPushService` for `options`.
  static async start({ nodes: [node], key }, options) {
    const probe = new PushProbe();
    const count = path => (path.startsWith("/probe/") ? probe.#notified.add(path) : ++probe.received);
    probe.url = await startPushService(count, options);
    const client = (probe.#client = await Client.open(node, { user: "load", token: key }));
    for (const user of MEMBERS) {
      await client.ask("user.put", { user });
      const url = `${probe.url}/probe/${user}`;
      await client.ask("push.register", { as: user, device: "phone", kind: "webhook", url, secret: "s".repeat(16) });
    }
    await client.ask("conv.put", { conv: GROUP, members: MEMBERS });
    return probe;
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
