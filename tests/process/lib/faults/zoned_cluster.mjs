// The cluster of ./dev soak: six nodes in three zones, and the faults that it must recover from
// without an operator.
import { rmSync } from "node:fs";
import { Cluster, moveMs } from "../cluster.mjs";
import { secretArgs } from "../cluster_secret.mjs";
import { freePort } from "../node.mjs";
import { keyOf } from "../token.mjs";
import { rest, until } from "../wait.mjs";
import { Network } from "./network.mjs";
import { SlowDisks } from "./slow_disk.mjs";

export const zones = ["a", "b", "c"];
const count = 2 * zones.length;
const replaceAfterMs = 20000; // downtime after which the cluster replaces a node; most faults end sooner

const each = (nodes, action) => Promise.all(nodes.map(action));
const name = node => `node ${node.number}`;

export class ZonedCluster extends Cluster {
  network; // undefined: all nodes are on loopback
  disks = new SlowDisks();

  /// Starts all nodes at once. They find each other by multicast.
  async found({ hasNetwork }) {
    if (hasNetwork) this.network = new Network(count);
    for (let i = 0; i < count; ++i) {
      const zone = zones[i % zones.length];
      const node = await this.launch({
        expect: 3,
        host: this.network?.host(i),
        wrap: [...(this.network?.wrap(i) ?? []), ...this.disks.wrap(`${i}`)],
        args: [...secretArgs, "--zone", zone, "--replace-after", `${replaceAfterMs / 1000}s`],
      });
      Object.assign(node, { zone, disk: `${i}` });
    }
    await this.whole();
    for (const node of this.nodes) node.tokenKey = keyOf(node);
  }

  /// Waits until the cluster can tolerate the next fault: it would survive the loss of any zone, no
  /// replaced node is still listed, and every node is ready. Returns the status.
  async whole() {
    await this.ready();
    let status, readiness;
    return until(
      () => `a whole cluster: ${readiness} ${JSON.stringify(status)}`,
      async () => {
        status = await this.status();
        readiness = await each(this.nodes, node => node.readiness());
        return (
          status.health === "ok" &&
          status.survives.zones === 1 &&
          status.nodes.length === count &&
          status.nodes.every(({ placed }) => placed > 0) &&
          readiness.every(text => text === "ready") &&
          status
        );
      },
      { ms: moveMs, pause: 500 },
    );
  }

  /// Waits until the replicas of the nodes in `away` have been re-replicated to other nodes.
  healedWithout(away) {
    const witness = this.nodes.find(node => !away.includes(node));
    let status;
    return until(
      () => `the cluster to heal: ${JSON.stringify(status)}`,
      async () => {
        status = await this.status(witness);
        return status.nodes.length === count - away.length && status.survives.nodes === 1;
      },
      { ms: moveMs, pause: 500 },
    );
  }

  /// Waits until `node` has transferred all its leaderships.
  leadsNothing(node) {
    let status;
    return until(
      () => `${name(node)} to lead nothing: ${JSON.stringify(status)}`,
      async () => {
        status = await this.status(this.others(node)[0]);
        return status.nodes.some(one => one.node === node.number && one.leaders === 0);
      },
      { ms: moveMs, pause: 500 },
    );
  }

  inZone(zone) {
    return this.nodes.filter(node => node.zone === zone);
  }

  /// Drops all packets from `senders` to `receivers`.
  cut(senders, receivers) {
    for (const from of senders)
      for (const to of receivers) this.network.cut(this.nodes.indexOf(from), this.nodes.indexOf(to));
  }

  cutOff(zone) {
    const others = this.nodes.filter(node => node.zone !== zone);
    this.cut(this.inZone(zone), others);
    this.cut(others, this.inZone(zone));
  }

  async remove() {
    try {
      this.network?.heal();
      this.disks.remove();
      for (const node of this.alive) process.kill(node.pid, "SIGCONT");
      await super.remove();
    } finally {
      this.network?.remove();
    }
  }
}

async function destroy(node) {
  await node.kill();
  rmSync(node.data, { recursive: true });
}

/// Fault injectors. Each returns a description and a function that ends the fault, and receives the
/// soak test's HealthChecks as its third argument. Each draws its random numbers before its first
/// await, so that a seed always gives the same faults.
export const machineFaults = {
  async kill({ nodes }, random) {
    const node = random.pick(nodes);
    await node.kill();
    return [`kill -9 of ${name(node)}`, () => node.up()];
  },
  async killAll({ nodes }) {
    await each(nodes, node => node.kill());
    await each(nodes, node => node.up());
    return ["kill -9 of all nodes at once, and a restart", () => {}];
  },
  async killMost(cluster, random) {
    const spared = random.pick(cluster.nodes);
    const zone = random.pick(zones.filter(other => other !== spared.zone));
    const victims = cluster.others(spared);
    await each(victims, node => node.kill());
    await each(
      victims.filter(node => node.zone !== zone),
      node => node.up(),
    );
    return [
      `kill -9 of all but ${name(spared)}, and a restart of all but zone ${zone}`,
      () => each(cluster.inZone(zone), node => node.up()),
    ];
  },
  async freeze({ nodes }, random) {
    const node = random.pick(nodes);
    process.kill(node.pid, "SIGSTOP");
    return [`${name(node)} is frozen`, () => process.kill(node.pid, "SIGCONT")];
  },
  async stallDisk({ nodes, disks }, random) {
    const node = random.pick(nodes);
    disks.freeze(node.disk);
    return [`the disk of ${name(node)} is stalled`, () => disks.thaw(node.disk)];
  },
  async stallMostDisks({ nodes, disks }, random, health) {
    const spared = random.pick(zones);
    const victims = nodes.filter(node => node.zone !== spared);
    for (const node of victims) disks.freeze(node.disk);
    await health.reportsOutage();
    for (const node of victims) disks.thaw(node.disk);
    return [`all disks outside zone ${spared} were stalled, and the status was critical`, () => {}];
  },
  async restart({ nodes }, random) {
    const node = random.pick(nodes);
    await node.stop();
    return [`graceful shutdown of ${name(node)}`, () => node.up()];
  },
  async wipe(cluster, random) {
    const node = random.pick(cluster.nodes);
    const victims = random.chance(0.3) ? cluster.inZone(node.zone) : [node];
    await each(victims, destroy);
    return [`the disk of ${victims.map(name).join(" and ")} is wiped`, () => each(victims, victim => victim.up())];
  },
  /// Replaces a machine. The new machine has a new cluster address but the same client address.
  async replace(cluster, random) {
    const node = random.pick(cluster.nodes);
    const isLate = random.chance(0.5);
    await destroy(node);
    node.args[node.args.indexOf("--cluster-listen") + 1] = `${node.host}:${await freePort()}`;
    return [
      `${name(node)} is lost, and its replacement joins ${isLate ? "after" : "before"} self-healing`,
      async () => {
        if (isLate) await cluster.healedWithout([node]);
        await node.up();
      },
    ];
  },
};

/// Like `machineFaults`, but these faults need a cluster with a `network`.
export const networkFaults = {
  async cut(cluster, random) {
    const node = random.pick(cluster.nodes);
    const other = random.pick(cluster.others(node));
    const isAlone = random.chance(0.5);
    const isOneWay = random.chance(0.3);
    const others = isAlone ? cluster.others(node) : [other];
    cluster.cut([node], others);
    if (!isOneWay) cluster.cut(others, [node]);
    return [
      `${name(node)} is cut off from ${isAlone ? "all" : name(other)}${isOneWay ? ", one way" : ""}`,
      () => cluster.network.heal(),
    ];
  },
  async slowNetwork(cluster, random) {
    const node = random.pick(cluster.nodes);
    const [outboundMs, inboundMs] = random.pick([
      [300, 300],
      [600, 0],
      [0, 600],
    ]);
    const at = cluster.nodes.indexOf(node);
    for (const other of cluster.nodes.keys())
      if (other !== at) {
        await cluster.network.delay(at, other, outboundMs);
        await cluster.network.delay(other, at, inboundMs);
      }
    await cluster.leadsNothing(node);
    return [
      `${name(node)} has a round trip of 600 ms, ${outboundMs} ms of it outbound, and leads nothing`,
      () => cluster.network.heal(),
    ];
  },
  async cutZone(cluster, random) {
    const zone = random.pick(zones);
    cluster.cutOff(zone);
    return [
      `zone ${zone} is cut off briefly`,
      async () => {
        await each(cluster.nodes, node =>
          until(
            "only the other zones to be ready",
            async () => (await node.readiness()).startsWith("ready") === (node.zone !== zone),
            { pause: 200 },
          ),
        );
        cluster.network.heal();
      },
    ];
  },
  async cutZoneIntoHealing(cluster, random) {
    const zone = random.pick(zones);
    const time = rest(replaceAfterMs + 5000 + random.below(10000));
    cluster.cutOff(zone);
    return [
      `zone ${zone} is cut off a little longer than --replace-after`,
      () => time.then(() => cluster.network.heal()),
    ];
  },
  async cutZoneUntilHealed(cluster, random) {
    const zone = random.pick(zones);
    cluster.cutOff(zone);
    return [
      `zone ${zone} is cut off until the others have its replicas`,
      () => cluster.healedWithout(cluster.inZone(zone)).then(() => cluster.network.heal()),
    ];
  },
};
