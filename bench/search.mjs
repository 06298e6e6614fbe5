// Measures `msg.search`, and the indexing cost per message.
// scripts/bench/search.sh runs it.
//
// Usage: node search.mjs RESULTS MESSAGES
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Client } from "../tests/process/lib/client.mjs";
import { Node, binary } from "../tests/process/lib/node.mjs";
import { sentence, wordAt } from "../tests/process/lib/traffic/long_history.mjs";
import { parallel, rest, until } from "../tests/process/lib/wait.mjs";
import { sized } from "./smoke.mjs";

const results = process.argv[2];
const messages = Number(process.argv[3]);
const args = ["--commands-per-second", "0", "--user-commands-per-second", "0"];
const range = (length, make) => Array.from({ length }, (_, i) => make(i));
const sum = numbers => numbers.reduce((a, b) => a + b, 0);

const searches = {
  common: "hello",
  letter: "h",
  "three words": [1, 2, 3].map(wordAt).join(" "),
  rare: wordAt(20_000),
  absent: "nowhere",
};

/// Microseconds of CPU that the threads with a matching name have used.
function cpuOf({ pid }, name) {
  const read = (id, file) => readFileSync(`/proc/${pid}/task/${id}/${file}`, "utf8");
  return sum(
    readdirSync(`/proc/${pid}/task`)
      .filter(id => name.test(read(id, "comm")))
      .map(id => parseInt(read(id, "schedstat"), 10) / 1000),
  );
}

async function indexed(node) {
  await rest(1100); // wait for the indexer's next round
  await until("the index", async () => /^caucus_search_shards_behind 0$/m.test(await node.metrics()), { ms: 3600e3 });
}

/// Times the search until it has 20 results or there are no more. That may take several pages.
async function timeSearch(client, text) {
  let pages;
  const times = await parallel(
    range(11, () => text),
    1,
    async () => {
      const began = performance.now();
      let limit = 20,
        before;
      for (pages = 0; pages === 0 || (before && limit > 0); ++pages) {
        const page = await client.ask("msg.search", { text, limit, before });
        if (page.incomplete) throw new Error("incomplete");
        limit -= page.messages.length;
        before = page.next;
      }
      return Math.round(10 * (performance.now() - began)) / 10;
    },
  );
  return { first_ms: times[0], median_ms: times.sort((a, b) => a - b)[5], pages };
}

/// One user writes to `count` conversations in turn, with `window` sends in flight.
async function measureSends(node, count, window, sends) {
  const client = await Client.open(node, ...(await node.accounts("writer")));
  const groups = await parallel(
    range(count, () => ({ kind: "group", members: [] })),
    100,
    fields => client.ask("conv.create", fields),
  );
  const send = total =>
    parallel(
      range(total, i => groups[i % count].conv),
      window,
      conv => client.send(conv, `${sentence(10)} hello`),
    );
  await send(count);
  await indexed(node);
  const cpu = () => [/^indexer/, /^(?!indexer)/].map(name => cpuOf(node, name));
  const before = cpu(),
    began = performance.now();
  await send(sends);
  const per_s = Math.round((1000 * sends) / (performance.now() - began));
  await indexed(node);
  const [index_us, send_us] = cpu().map((now, i) => Math.round((now - before[i]) / sends));
  return { per_s, index_us, send_us };
}

/// Measures search on a prefilled database. One conversation has a tenth of the messages, and the others have 90 each.
async function measureFilled(node) {
  const conversations = Math.floor(messages / 100);
  const users = Math.floor((conversations * 2) / 3);
  await node.stop();
  execFileSync(
    join(dirname(binary), "caucus_fill"),
    [
      "--data",
      node.data,
      "--conversations",
      conversations,
      "--users",
      users,
      "--messages",
      messages,
      "--long-one",
      messages / 10,
      "--busy-user",
      conversations / 50,
      "--random-words",
    ].map(String),
    { stdio: "pipe" },
  );
  await node.up();
  await indexed(node);
  const directory = join(node.data, "search");
  const found = {
    messages,
    build_cpu_s: cpuOf(node, /^indexer/) / 1e6,
    index_bytes: sum(readdirSync(directory).map(name => statSync(join(directory, name)).size)),
  };
  for (const [who, number] of [
    ["three small", conversations - users],
    ["one huge", 0],
    [`${conversations / 50} small`, users - 1],
  ]) {
    const { body } = await node.post("/api/v1/login", { user: `fill-${number}`, password: "only for a load test" });
    const client = await Client.open(node, body);
    for (const [kind, text] of Object.entries(searches)) found[`${who}: ${kind}`] = await timeSearch(client, text);
  }
  return found;
}

const [MANY, SENDS] = sized([2000, 40_000], [20, 200]);
const report = {};
for (const [name, measure] of Object.entries({
  "1 conversation, 200 in flight": node => measureSends(node, 1, 200, SENDS),
  "64 conversations, 200 in flight": node => measureSends(node, 64, 200, SENDS),
  "2000 conversations, 200 in flight": node => measureSends(node, MANY, 200, SENDS),
  "2000 conversations, 1 in flight": node => measureSends(node, MANY, 1, SENDS / 10),
  filled: measureFilled,
})) {
  const node = await Node.start({ args, realHashes: true });
  report[name] = await measure(node).finally(() => node.remove());
  console.log(name, report[name]);
}
writeFileSync(join(results, "search.json"), JSON.stringify(report));
