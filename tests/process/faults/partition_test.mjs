// Tests network partitions, using network namespaces. The majority side must stay available, and
// the minority side must not acknowledge a write that is later lost. Cluster links use TLS.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { adminAt } from "../lib/caucus.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { secretArgs } from "../lib/cluster_secret.mjs";
import { Network } from "../lib/faults/network.mjs";
import { Traffic } from "../lib/traffic/traffic.mjs";
import { rest } from "../lib/wait.mjs";

const linkPort = 7685;
const cutMs = 6000; // longer than a cluster link's heartbeat timeout
// The failover time limit for a sanitizer build. A dead cluster link is detected after 3 s at the
// earliest.
const writableMs = 20000;

// The recovery time limit when two nodes can still reach each other through a third. This needs no
// election and no client failover, which would take 16 s or more. On an idle machine, recovery
// takes 2 s.
const aroundMs = 10000;
const patience = 20000;

const problem = Network.problem();

const sizes = [3, 5];
for (const count of sizes)
  describe(`a cluster of ${count} nodes`, {
    skip: problem || false,
  }, () => {
    let network, cluster;
    const places = [...Array(count).keys()];

    before(async () => {
      network = new Network(count);
      const hosts = places.map(i => network.host(i));
      cluster = new Cluster();
      for (const [i, host] of hosts.entries())
        await cluster.launch({
          begins: i === 0,
          host,
          wrap: network.wrap(i),
          links: `${host}:${linkPort}`,
          args: ["--discovery-seed", `${hosts[0]}:${linkPort}`, ...secretArgs],
        });
      await cluster.ready();
      await cluster.balanced();
    });
    after(async () => {
      try {
        network?.heal();
        await cluster?.remove();
      } finally {
        network?.remove();
      }
    });

    /// Calls `cut(one, others)` under load and checks that clients can soon write again. `one` is
    /// the index of the node that leads the most Raft groups.
    async function through(name, cut, { ms = writableMs, ...load } = {}) {
      const { nodes } = await cluster.settled();
      const { node } = nodes.reduce((a, b) => (b.leaders > a.leaders ? b : a));
      const one = cluster.nodes.findIndex(each => each.number === node);
      const others = places.filter(each => each !== one);
      const traffic = await Traffic.begin(cluster, load);
      try {
        const begin = performance.now();
        cut(one, others);
        const took = Math.round(await traffic.everyoneWrites(begin));
        console.log(`${name}: writable again after ${took} ms`);
        assert(took < ms);
        await rest(Math.max(0, cutMs - (performance.now() - begin)));
        if (ms === aroundMs) assert(traffic.history.slowest(begin) < ms);
        // `upgrade check` must report that stopping a node is unsafe, even if a third node relays the
        // traffic and all replicas are up to date.
        await Promise.all(
          cluster.nodes.map(async each =>
            assert.match((await adminAt(each, "upgrade", "check", "--allow-remote")).text, /^no: /),
          ),
        );
        network.heal();
        const healed = performance.now();
        await cluster.settled();
        await traffic.everyoneWrites();
        console.log(`${name}: settled ${Math.round(performance.now() - healed)} ms after it was healed`);
        console.log(`${name}: ${await traffic.end(cluster)}`);
      } finally {
        network.heal();
        await traffic.close();
      }
    }

    const both = (a, b) => {
      network.cut(a, b);
      network.cut(b, a);
    };
    const around = { ms: aroundMs, patience };

    if (count === 3) {
      test("continues if the main leader is cut off", () =>
        through("partition", (one, others) => {
          for (const other of others) both(one, other);
        }));

      test("continues if the main leader can send, but not receive", () =>
        through("one-way cut, deaf", (one, others) => {
          for (const other of others) network.cut(other, one);
        }));

      test("continues if the main leader can receive, but not send", () =>
        through("one-way cut, dumb", (one, others) => {
          for (const other of others) network.cut(one, other);
        }));

      test("continues if two nodes lose each other, but not the others", () =>
        through("a broken side", (one, [other]) => both(one, other), around));

      test("continues if one node no longer receives from one other node", () =>
        through("half a broken side", (one, [other]) => network.cut(one, other), around));
      return;
    }

    test("continues if each node reaches only its two neighbours", () =>
      through(
        "a ring",
        () => {
          for (const a of places) for (const b of places) if (a < b && b - a !== 1 && b - a !== count - 1) both(a, b);
        },
        around,
      ));
  });
