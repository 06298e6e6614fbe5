// Tests that the SDK's message log has no duplicates and no gaps, in whatever order messages arrive.

import assert from "node:assert/strict";
import { describe, it } from "node:test";

import { backoffMs, verdictOf } from "../../../clients/javascript/client/backoff.js";
import { MessageLog } from "../../../clients/javascript/client/message_log.js";

const seqs = messages => messages.map(({ seq }) => seq);
const range = (from, to) => Array.from({ length: to - from + 1 }, (_, i) => ({ seq: from + i }));
const page = (from, to) => ({ messages: range(from, to), from_seq: from, to_seq: to });

/** A small random generator with a seed, so that a failure can be repeated. */
function chance(seed) {
  let state = seed;
  return () => {
    state = (Math.imul(state ^ (state >>> 15), 0x2c1b3c6d) + 0x9e3779b9) | 0;
    return (state >>> 0) / 2 ** 32;
  };
}

describe("a message log", () => {
  it("has every message once and in order, however they arrive", () => {
    for (let seed = 1; seed <= 200; ++seed) {
      const random = chance(seed);
      const log = new MessageLog(0);
      const arrivals = [...range(1, 30), ...range(5, 25)]
        .map(message => ({ message, at: random() }))
        .sort((a, b) => a.at - b.at);
      const joined = arrivals.flatMap(({ message }) => log.offer(message));
      assert.deepEqual(seqs(joined), seqs(range(1, 30)), `seed ${seed}`);
      assert.deepEqual(seqs(log.lines), seqs(range(1, 30)));
      assert.equal(log.missing, 0);
    }
  });

  it("knows how many messages are missing", () => {
    const log = new MessageLog(10);
    log.offer({ seq: 15 });
    assert.equal(log.missing, 5);
    log.noteHead(12);
    assert.equal(log.head, 15);
  });

  it("accepts older messages only if they adjoin the loaded ones", () => {
    const log = new MessageLog(10);
    log.offer({ seq: 11 });
    assert.deepEqual(log.prepend(page(2, 8)), []);
    assert.deepEqual(seqs(log.prepend(page(6, 12))), seqs(range(6, 10)));
    assert.deepEqual(seqs(log.prepend(page(1, 5))), seqs(range(1, 5)));
    assert.deepEqual(seqs(log.lines), seqs(range(1, 11)));
    assert.equal(log.base, 0);
  });

  it("uses the messages after the gap when it starts again", () => {
    const log = new MessageLog(0);
    log.offer({ seq: 101 });
    log.offer({ seq: 103 });
    assert.deepEqual(seqs(log.restart(100)), [101]);
    assert.equal(log.missing, 2);
    log.offer({ seq: 102 });
    assert.equal(log.missing, 0);
  });

  it("holds a limited number of entries, and evicts the oldest", () => {
    const log = new MessageLog(0);
    range(1, 10_002).forEach(message => log.offer(message));
    assert.equal(log.lines.length, 10_000);
    assert.deepEqual([log.base, log.seen], [2, 10_002]);
    assert.deepEqual(seqs(log.prepend(page(1, 2))), [1, 2]);
  });

  it("ignores messages without a valid seq", () => {
    const log = new MessageLog(0);
    for (const seq of [undefined, null, "1", 1.5, NaN, -1, 0]) assert.deepEqual(log.offer({ seq }), []);
  });
});

describe("the reconnect backoff", () => {
  it("doubles up to a limit, and half of it is fixed", () => {
    for (let attempt = 0; attempt < 40; ++attempt) {
      const [least, most] = [0, 0.999].map(r => backoffMs(attempt, () => r));
      assert.ok(least >= 200 && most <= 15_000);
      assert.ok(most >= 1.9 * least && most <= 2 * least);
      assert.ok(backoffMs(attempt + 1, () => 0) >= least);
    }
  });

  it("depends on why the connection was closed", () => {
    assert.equal(verdictOf(1006), "resume");
    assert.equal(verdictOf(4000), "resume");
    assert.equal(verdictOf(4100), "fresh");
    assert.equal(verdictOf(4101), "login");
    assert.equal(verdictOf(4200), "stay_away");
    assert.equal(verdictOf(1009), "stay_away", "again would be no better");
    assert.equal(verdictOf(1011), "resume");
  });
});
