// Measures the resources that nodes use during a period, from /metrics and /proc.
import { readFileSync, readdirSync } from "node:fs";

/// Thread pools that grow with the machine.
const POOLED_THREADS = /^(io-|caf\.worker|reader|applier|pusher|http-sender|hasher|rocksdb)/;
/// Actors that exist once per shard, conversation, user or peer.
const NUMEROUS_ACTORS = ["shard", "replica", "conversation", "presence", "link"];

/// Returns [name, CPU seconds] for each of the process's threads.
export function readThreads(pid) {
  return readdirSync(`/proc/${pid}/task`).flatMap(id => {
    const read = file => readFileSync(`/proc/${pid}/task/${id}/${file}`, "utf8").trim();
    try {
      return [[read("comm"), Number.parseInt(read("schedstat"), 10) / 1e9]];
    } catch {
      return []; // the thread has ended
    }
  });
}

/// The nodes' metrics, summed over all nodes. Adds `thread_seconds` and `disk_written_bytes`.
export class Usage {
  #values = new Map();
  seconds = performance.now() / 1000;

  static async of(nodes) {
    const texts = await Promise.all(nodes.map(node => node.metrics()));
    const usage = new Usage();
    for (const [, name, value] of texts.join("\n").matchAll(/^(\w+(?:\{.*\})?) (\S+)/gm)) usage.#add(name, value);
    for (const { pid } of nodes) {
      for (const [name, seconds] of readThreads(pid)) usage.#add(`thread_seconds{name="${name}"}`, seconds);
      usage.#add("disk_written_bytes", /^write_bytes: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`))[1]);
    }
    return usage;
  }

  #add(name, value) {
    this.#values.set(name, (this.#values.get(name) ?? 0) + Number(value));
  }

  /// Returns the increase of each value.
  since(earlier) {
    const usage = new Usage();
    usage.seconds = this.seconds - earlier.seconds;
    for (const [name, value] of this.#values) usage.#add(name, value - (earlier.#values.get(name) ?? 0));
    return usage;
  }

  /// Returns NaN for an unknown metric, so that no limit is met by mistake.
  get(name) {
    return this.#values.get(name) ?? Number.NaN;
  }

  /// Returns [label value, value] for each series of a metric with one label, largest first.
  series(name) {
    const found = [...this.#values].filter(([key]) => key.startsWith(`${name}{`));
    return found.map(([key, value]) => [key.split('"')[1], value]).sort(largestFirst);
  }

  get cpuSeconds() {
    return this.get("process_cpu_seconds_total");
  }

  /// Returns [name, percentage of the CPU time] for each thread and actor that exists once per node, largest first.
  serialShares() {
    const threads = new Map(this.series("thread_seconds"));
    const pooled = this.series("caf_actor_processing_time_seconds_sum").filter(
      ([name]) => name !== "relay" && !threads.has(name.replace("_", "-")),
    );
    // CAF measures wall time, which includes preemption. Together, the actors used at most the pool's CPU time.
    const scale = Math.min(1, threads.get("caf.worker") / totalOf(pooled));
    return [
      ...[...threads].filter(([name]) => !POOLED_THREADS.test(name)),
      ...pooled.filter(([name]) => !NUMEROUS_ACTORS.includes(name)).map(([name, seconds]) => [name, seconds * scale]),
    ]
      .map(([name, seconds]) => [name, (100 * seconds) / this.cpuSeconds])
      .sort(largestFirst);
  }
}

const largestFirst = (a, b) => b[1] - a[1];

export const totalOf = series => series.reduce((sum, [, value]) => sum + value, 0);
