// Benchmarks a JetStream cluster with the workload of `caucus load --scenario send`: 16 streams with three
// replicas, 256 messages of 100 bytes in flight. Prints JSON.
// Usage: node jetstream.mjs PORT SECONDS SERVER_PID...
import { readFileSync } from "node:fs";
import { setTimeout as rest } from "node:timers/promises";
import { jetstream, jetstreamManager } from "@nats-io/jetstream";
import { connect } from "@nats-io/transport-node";

const STREAMS = 16;
const WINDOW = 256;
const TICK_US = 10000; // the unit of CPU times in /proc

const [port, seconds, ...pids] = process.argv.slice(2);
const connection = await connect({ servers: `127.0.0.1:${port}` });
const client = jetstream(connection, { timeout: 30000 });
const body = Buffer.alloc(100, "x");

const serverCpuUs = () =>
  pids.reduce((sum, pid) => {
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1].split(" ");
    return sum + (Number(fields[11]) + Number(fields[12])) * TICK_US;
  }, 0);

/// Retries for a minute, because the servers first have to elect leaders.
async function createStream(name) {
  for (const end = Date.now() + 60000; ; await rest(200)) {
    try {
      const manager = await jetstreamManager(connection);
      await manager.streams.add({ name, storage: "file", num_replicas: 3 });
      return await client.publish(name, body);
    } catch (error) {
      if (Date.now() > end) throw error;
    }
  }
}

for (let i = 0; i < STREAMS; ++i) await createStream(`s${i}`);
let sends = 0;
const [cpu, began] = [serverCpuUs(), performance.now()];
await Promise.all(
  Array.from({ length: WINDOW }, async (_, i) => {
    for (; performance.now() < began + seconds * 1000; ++sends) await client.publish(`s${i % STREAMS}`, body);
  }),
);
console.log(
  JSON.stringify({
    acks_per_s: (sends * 1000) / (performance.now() - began),
    server: { cpu_us_per_unit: (serverCpuUs() - cpu) / sends },
  }),
);
await connection.close();
