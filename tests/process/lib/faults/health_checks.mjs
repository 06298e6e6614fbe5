// Compares what `status` and `upgrade check` say with what a sender experiences:
// - If `upgrade check` says yes, all shards stay writable without any one node.
// - If sends to a shard cannot commit for 15 s, `status` is critical.
import assert from "node:assert/strict";
import { adminToken, mint } from "../token.mjs";
import { parallel, rest, until } from "../wait.mjs";

const outageMs = 15000;
/// A non-critical status counts as wrong only if sends still fail this long afterwards. On a busy
/// machine, a send may take seconds after its shard has recovered.
const recoveryMs = 10000;
const requestMs = 10000;
const sendPauseMs = 250;
const retryMs = 1000;

/// Returns the body of a successful response, or undefined.
async function request(node, token, path, body) {
  try {
    const reply = await fetch(`${node.http}/api/v1/${path}`, {
      headers: { authorization: `Bearer ${token}` },
      signal: AbortSignal.timeout(requestMs),
      ...(body && { method: "POST", body: JSON.stringify(body) }),
    });
    const response = await reply.json();
    return reply.ok ? response : undefined;
  } catch {
    return undefined; // the node is down or frozen
  }
}

const askAdmin = (node, path) => request(node, adminToken(node), `admin/${path}`);

export class HealthChecks {
  #sends = 0;
  #outages = 0;
  #stops = 0;
  #rejections = 0;
  #isOver = false;
  #failure;
  #watching;

  /// `convs` has one conversation of `user` in each shard. Sends to them round-robin until `end` is
  /// called.
  constructor(cluster, user, convs) {
    Object.assign(this, { cluster, user, convs });
    this.#watching = this.#watch().catch(error => {
      this.#failure = error;
    });
  }

  /// Sends one message, and retries it through all nodes. Sets `isDone` on the
  /// returned object once any node has acknowledged it.
  #send(conv) {
    const command = { op: "msg.send", conv, cid: `health-${++this.#sends}`, body: { text: "ping" } };
    const send = { isDone: false };
    const keepTrying = async (node, isFirst) => {
      if (!isFirst) await rest(retryMs);
      for (; !send.isDone && !this.#isOver; await rest(retryMs))
        if ((await request(node, mint(node, this.user).token, "commands", command))?.ok) send.isDone = true;
    };
    const { alive, nodes } = this.cluster;
    for (const node of nodes) keepTrying(node, node === alive[this.#sends % alive.length]);
    return send;
  }

  async #commitsWithin(send, ms) {
    const deadline = Date.now() + ms;
    await until("a deadline", () => send.isDone || Date.now() >= deadline, { ms: Infinity });
    return send.isDone;
  }

  async #watch() {
    for (let i = 0; !this.#isOver; ++i, await rest(sendPauseMs)) {
      const conv = this.convs[i % this.convs.length];
      const send = this.#send(conv);
      while (!(await this.#commitsWithin(send, outageMs)) && !this.#isOver) {
        const statuses = await Promise.all(this.cluster.alive.map(node => askAdmin(node, "cluster")));
        const calm = statuses.find(status => status && status.health !== "critical");
        if (calm)
          assert(
            await this.#commitsWithin(send, recoveryMs),
            `sends to ${conv} do not commit, but the status is ${JSON.stringify(calm)}`,
          );
        else if (statuses.some(Boolean)) ++this.#outages;
      }
    }
  }

  /// Throws if the cluster has reported a health status that contradicted the results of the test's sends.
  check() {
    if (this.#failure) throw this.#failure;
  }

  /// Waits until sends have failed for 15 s, and the nodes have reported that.
  reportsOutage() {
    const before = this.#outages;
    return until("a critical status", () => this.check() ?? this.#outages > before);
  }

  /// Runs `upgrade check` on `node`, as an operator does. If the node is reported as safe to stop,
  /// kills the node, writes to each shard within `ms`, and restarts it. Returns the verdict.
  async stopIfAllowed(node, ms) {
    const response = await askAdmin(node, "upgrade/check");
    if (!response?.may_stop) {
      this.#rejections += response ? 1 : 0;
      return false;
    }
    await node.kill();
    await parallel(this.convs, 4, async conv =>
      assert(
        await this.#commitsWithin(this.#send(conv), ms),
        `upgrade check said yes, but ${conv} is not writable without node ${node.number}`,
      ),
    );
    await node.up();
    ++this.#stops;
    return true;
  }

  /// Stops the checks and returns a one-line summary.
  async end() {
    this.#isOver = true;
    await this.#watching;
    this.check();
    return (
      `upgrade check refused ${this.#rejections} stops and allowed ${this.#stops}, which left all shards writable; ` +
      `the status was critical in ${this.#outages} outages`
    );
  }
}
