// Runs a cluster of real nodes on loopback. They find each other by multicast.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fetch } from "./contract/contract_http.mjs";
import { Node, freePort, tempDir } from "./node.mjs";
import { TlsNode } from "./tls.mjs";
import { adminToken } from "./token.mjs";
import { longMs, parallel, until } from "./wait.mjs";

/// The time limit for rebalancing all replicas and leaders. Three nodes take half a minute with
/// sanitizers on a busy machine.
export const moveMs = 300000;

export class Cluster {
  /// All nodes that were started, including dead ones, except those passed to `leaveOut` or `forget`.
  nodes = [];
  /// The shared folder for uploads. The first node creates it.
  filesDir = join(tmpdir(), `caucus-test-files-${randomUUID()}`);

  constructor(name = `test-${randomUUID()}`) {
    this.name = name;
  }

  /// Starts `count` nodes, the first of which bootstraps the cluster. Waits until all nodes are
  /// ready, hold their assigned replicas and lead some Raft groups.
  static async start(count, { args, program } = {}) {
    const cluster = new Cluster();
    try {
      for (let i = 0; i < count; ++i) await cluster.launch({ begins: i === 0, args, program });
      await cluster.ready();
      await cluster.balanced();
    } catch (error) {
      await cluster.remove().catch(() => {});
      throw error;
    }
    return cluster;
  }

  /// Starts one more node without waiting for it. `links` is the HOST:PORT for cluster links.
  /// `files` is the value of --files, or null for none. `expect` is the value of
  /// --bootstrap-expect. With `begins`, the node bootstraps the cluster alone and becomes node 0.
  /// See Node for `wrap`, `program`, `realHashes` and `defaultBackups`. With `ca`, the node is a TlsNode.
  async launch({
    begins = false,
    expect = begins ? 1 : 0,
    args = [],
    data = tempDir(),
    host = "127.0.0.1",
    links,
    wrap,
    program,
    realHashes,
    defaultBackups,
    ca,
    files = this.filesDir,
  } = {}) {
    const node = new (ca ? TlsNode : Node)({
      ca,
      data,
      port: await freePort(),
      host,
      wrap,
      program,
      realHashes,
      defaultBackups,
      args: [
        "--cluster-listen",
        links ?? `${host}:${await freePort()}`,
        "--cluster-name",
        this.name,
        ...(expect ? [`--bootstrap-expect=${expect}`] : []),
        ...(files && !args.includes("--files") ? ["--files", files] : []),
        ...args,
      ],
    });
    this.nodes.push(node);
    node.launch();
    return node;
  }

  get alive() {
    return this.nodes.filter(node => node.alive);
  }
  others(node) {
    return this.alive.filter(one => one !== node);
  }

  /// Waits until every running node is ready.
  async ready(ms = 2 * longMs) {
    await Promise.all(this.alive.map(node => node.ready(ms)));
  }

  /// Sends an operator request to `node`, and retries while the control group (the Raft group for
  /// cluster metadata) has no leader. A request that timed out may still have removed its target node,
  /// so a later 404 counts as success.
  async #admin(node, method, path) {
    let reply, body;
    let unsure = false;
    await until(
      () => `${path}: ${JSON.stringify(body)}`,
      async () => {
        reply = await fetch(`${node.http}/api/v1/admin/${path}`, {
          method,
          headers: { authorization: `Bearer ${adminToken(node)}` },
          signal: AbortSignal.timeout(longMs),
        });
        body = await reply.json();
        unsure ||= reply.status === 504;
        return reply.status === 200 ? "controller" in body : ![503, 504].includes(reply.status);
      },
      { pause: 100 },
    );
    assert(reply.status === 200 || (unsure && reply.status === 404), `${path}: ${JSON.stringify(body)}`);
    return body;
  }

  /// Returns the cluster's status, as an operator sees it.
  status(node = this.alive[0]) {
    return this.#admin(node, "GET", "cluster");
  }

  /// Runs an operator's command for the node with this number: drain, undrain
  /// or remove. Returns the cluster's status.
  operate(number, what, node = this.alive[0]) {
    return this.#admin(node, "POST", `nodes/${number}/${what}`);
  }

  /// Waits until replica rebalancing has finished and every Raft group has a leader. Returns the
  /// cluster's status.
  async settled({ ms = moveMs, active } = {}) {
    const count = active ?? this.alive.length;
    let last;
    return until(
      () => `a settled cluster: ${JSON.stringify(last)}`,
      async () => {
        last = await this.status().catch(error => ({ problem: `${error}` }));
        if (last.problem || last.unsettled !== 0) return null;
        const active = last.nodes.filter(one => one.state === "active");
        return active.length === count && active.every(one => one.up && one.placed > 0 && one.replicas === one.placed)
          ? last
          : null;
      },
      { ms, pause: 200 },
    );
  }

  /// Like `settled`, but also waits until every node leads a Raft group. A restarted node becomes a
  /// leader only after the delay `limits::leader_settle`.
  balanced() {
    return until(
      "every node to lead",
      async () => {
        const status = await this.settled();
        return status.nodes.every(one => one.leaders > 0) && status;
      },
      { ms: moveMs, pause: 200 },
    );
  }

  /// Like `balanced`, but waits until shard leaders are evenly distributed, so that no more leadership
  /// transfers follow. One node also leads the Raft group for cluster metadata.
  leadersPlaced() {
    return until(
      "every node to lead its share",
      async () => {
        const { nodes, shards } = await this.settled();
        const share = shards / nodes.length;
        return nodes.every(({ leaders }) => leaders >= Math.floor(share) && leaders <= Math.ceil(share) + 1);
      },
      { ms: moveMs, pause: 200 },
    );
  }

  /// Takes a dead node out of `nodes`, but keeps its data directory.
  leaveOut(node) {
    assert(!node.alive);
    this.nodes = this.nodes.filter(one => one !== node);
  }

  /// Takes a dead node out of `nodes` and removes its data directory.
  forget(node) {
    this.leaveOut(node);
    rmSync(node.data, { recursive: true, force: true });
  }

  /// For `after` hooks: stops all running nodes at once and removes all data directories.
  async remove() {
    const problems = [];
    await parallel(this.nodes, this.nodes.length, node => node.remove().catch(error => problems.push(error)));
    rmSync(this.filesDir, { recursive: true, force: true });
    if (problems.length > 0) throw problems[0];
  }
}
