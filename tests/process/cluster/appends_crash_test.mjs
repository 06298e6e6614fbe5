// Kills the leader while messages are being streamed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { appendedTo, appendsOf, closeOf, storedMessage } from "../lib/streams.mjs";
import { until } from "../lib/wait.mjs";

const words = Array.from({ length: 240 }, (_, i) => `wörd${i} `);
const whole = Buffer.from(words.join(""));

/// Streams a message, four chunks at a time, and never resends an acknowledged chunk. If the cluster
/// loses one, the gap is therefore permanent.
async function write(writer, message, appends) {
  for (let i = 0; i < appends.length; i += 4)
    await until("four appends", async () => {
      const errors = await Promise.all(
        appends.slice(i, i + 4).map(append =>
          writer.ask("msg.append", { ...message, ...append }).then(
            () => null,
            error => error,
          ),
        ),
      );
      const first = errors.find(Boolean);
      assert(!first || first.retry, first);
      return !first;
    });
}

/// Checks that each append event has the right text and starts after the previous event. Returns
/// the end offset of the last event.
function checkEvents(reader, message) {
  let end = 0;
  for (const { offset, text } of appendedTo(reader, message)) {
    assert(offset >= end, "doubled or reordered");
    end = offset + Buffer.byteLength(text);
    assert.equal(text, whole.toString("utf8", offset, end));
  }
  return end;
}

test("what readers have seen survives kill -9 of the leader in mid-sentence", async t => {
  const cluster = await Cluster.start(3);
  t.after(() => cluster.remove());
  const [ann, bot] = await cluster.nodes[0].accounts("ann", "bot");
  const readers = await Promise.all(cluster.nodes.map(node => Client.open(node, ann)));
  const writers = await Promise.all(cluster.nodes.map(node => Client.open(node, bot)));
  const { conv } = await writers[0].ask("conv.create", { kind: "group", members: ["ann"] });
  const begin = async () => ({ conv, seq: (await writers[0].send(conv, "", { stream: true })).seq });
  const [resumed, orphan] = [await begin(), await begin()];
  const appends = appendsOf(words);
  await cluster.leadersPlaced();
  await write(writers[0], resumed, appends.slice(0, 4));
  const counts = await Promise.all(cluster.nodes.map(node => node.counters("stream_appends")));
  const leader = counts.findIndex(([count]) => count > 0);
  const other = (leader + 1) % 3;

  // The second writer is connected to the leader and stops when the leader is killed, so no retry can
  // hide lost text.
  const writing = Promise.all([
    write(writers[other], resumed, appends.slice(4)),
    write(writers[leader], orphan, appends).catch(() => {}),
  ]);
  await readers[leader].when("some words", () => checkEvents(readers[leader], orphan) > 300);
  readers[other].events = appendedTo(readers[other], resumed).concat(appendedTo(readers[other], orphan));
  await cluster.nodes[leader].kill();
  await writing;

  await readers[other].event(
    "the sign to fetch again",
    ({ ev, heads }) => ev === "resync" || heads?.[conv] === orphan.seq,
  );
  const { text } = (await storedMessage(readers[other], orphan)).body;
  assert(words.join("").startsWith(text));
  await writers[other].ask("msg.close", resumed);
  assert.equal((await closeOf(readers[other], resumed)).body.text, words.join(""));
  for (const reader of readers) {
    assert(checkEvents(reader, orphan) <= Buffer.byteLength(text), "lost");
    checkEvents(reader, resumed);
  }
  t.diagnostic(`killed at ${Buffer.byteLength(text)} of ${whole.length} bytes`);
});
