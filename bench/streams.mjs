// Streams many messages through one node, each with 30 appends a second and a
// reader of its own. scripts/bench/streams.sh runs it.
//
// Usage: node streams.mjs RESULTS STREAMS SECONDS
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { addKey } from "../tests/process/lib/back_end.mjs";
import { Client } from "../tests/process/lib/client.mjs";
import { Node } from "../tests/process/lib/node.mjs";
import { parallel, rest } from "../tests/process/lib/wait.mjs";

const WebSocket = createRequire(new URL("../tests/process/", import.meta.url))("ws");
const results = process.argv[2];
const [count, seconds] = process.argv.slice(3).map(Number);
const [rate, word, streamsPerWriter, pendingMax] = [30, "a word, ", 50, 5];
const delays = []; // from a word's scheduled send time until the reader receives it
const counts = { appends: 0, refused: 0, events: 0 };
let start;

/// Opens a raw WebSocket, because the validation in `Client` would be the bottleneck.
async function connect(node, token, onItem) {
  const socket = new WebSocket(node.ws, ["caucus.v1.json"], {
    perMessageDeflate: false,
    generateMask: mask => mask.fill(0),
  });
  await once(socket, "open");
  socket.send(JSON.stringify({ op: "hello", rid: 0, token }));
  await once(socket, "message");
  return socket.on("message", data => [JSON.parse(data)].flat().forEach(onItem));
}

async function openStream(node, service, number) {
  const [user, conv] = [`reader${number}`, `a:${number}`];
  const phase = ((number / count) * 1000) / rate;
  await service.ask("conv.put", { conv, members: [(await service.ask("user.put", { user })).user] });
  let heard = 0;
  await connect(node, (await service.ask("user.token", { user })).token, ({ ev, offset, text }) => {
    if (ev !== "msg.appended") return;
    if (offset !== heard * word.length) throw new Error("a reader has lost text");
    ++counts.events;
    for (let left = text.length; left > 0; left -= word.length)
      delays.push(performance.now() - start - phase - (heard++ * 1000) / rate);
  });
  const { seq } = await service.send(conv, "", { stream: true });
  return { conv, seq, phase, sent: 0, confirmed: 0, unanswered: 0, isRejected: false };
}

/// Connects a backend with its own API key. Returns a function that sends the words that are due.
async function openWriter(node, first) {
  const user = `writer${first}`;
  const token = await addKey(node, user);
  const service = await Client.open(node, { user, token });
  const streams = await parallel(
    Array.from({ length: Math.min(streamsPerWriter, count - first) }, (_, i) => first + i),
    10,
    number => openStream(node, service, number),
  );
  const socket = await connect(node, token, ({ re, ok, err }) => {
    const stream = streams[re];
    if (!stream) return;
    if (err && !err.retry && err.code !== "gap") throw new Error(err.text);
    if (ok) stream.confirmed = ok.length / word.length;
    else ++counts.refused; // the node is overloaded
    stream.isRejected ||= !ok;
    if (--stream.unanswered === 0) Object.assign(stream, { sent: stream.confirmed, isRejected: false });
  });
  return () => {
    const appends = streams.flatMap((stream, rid) => {
      const due = Math.ceil(((performance.now() - start - stream.phase) * rate) / 1000);
      if (stream.sent >= Math.min(due, seconds * rate) || stream.isRejected || stream.unanswered >= pendingMax)
        return [];
      ++stream.unanswered;
      return {
        op: "msg.append",
        rid,
        conv: stream.conv,
        seq: stream.seq,
        offset: stream.sent++ * word.length,
        text: word,
      };
    });
    counts.appends += appends.length;
    if (appends.length > 0) socket.send(JSON.stringify(appends));
  };
}

const node = await Node.start({ args: ["--connects-per-second", "0", "--stream-silence", "1h"] });
process.on("uncaughtExceptionMonitor", () => node.kill()); // a socket's handler has thrown
try {
  const writers = [];
  for (let first = 0; first < count; first += streamsPerWriter) writers.push(await openWriter(node, first));
  for (start = performance.now(); delays.length < count * seconds * rate; await rest(2))
    writers.forEach(sendDue => sendDue());
  const appends_per_s = Math.round((delays.length * 1000) / (performance.now() - start));
  delays.sort((a, b) => a - b);
  const [p50_ms, p99_ms] = [0.5, 0.99].map(share => Math.round(delays[Math.floor(delays.length * share)]));
  const report = { streams: count, ...counts, appends_per_s, p50_ms, p99_ms };
  console.log(report);
  writeFileSync(join(results, "streams.json"), JSON.stringify(report));
} finally {
  await node.remove();
}
