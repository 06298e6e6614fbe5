// Changes a cluster while clients write, and checks everything afterwards.
import { Cluster } from "../cluster.mjs";
import { Traffic } from "./traffic.mjs";
import { until } from "../wait.mjs";

/// Runs `work(cluster, traffic)` with `count` nodes under load, then checks
/// that nothing was lost.
export async function underLoad(name, count, work) {
  const cluster = await Cluster.start(count);
  let traffic;
  try {
    traffic = await Traffic.begin(cluster, { users: 3 });
    await work(cluster, traffic);
    await traffic.everyoneWrites();
    console.log(`${name}: ${await traffic.end(cluster)}`);
  } finally {
    await traffic?.close();
    await cluster.remove();
  }
}

/// Waits until all replicas have moved, and prints how long it took.
export async function settled(cluster, what, active) {
  const begin = Date.now();
  await cluster.settled({ active });
  console.log(`${what}: settled after ${Date.now() - begin} ms`);
}

/// Starts more nodes and waits until they are ready.
export async function add(cluster, count) {
  for (let i = 0; i < count; ++i) await cluster.launch();
  await cluster.ready();
}

/// Removes a dead node, after the other nodes have noticed that it is down.
export async function removeDead(cluster, number) {
  await until("the lost node to count as gone", async () =>
    (await cluster.status()).nodes.some(one => one.node === number && !one.up),
  );
  await cluster.operate(number, "remove");
}
