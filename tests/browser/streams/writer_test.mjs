// Tests how the SDK writes streamed messages, with a fake node.

import assert from "node:assert/strict";
import { beforeEach, describe, it } from "node:test";

import { connected, oneConversation } from "../support/client.mjs";
import { settled } from "../support/fake_timers.mjs";

async function* slowly(...pieces) {
  for (const piece of pieces) {
    yield piece;
    await settled();
  }
}

describe("a writer", () => {
  let node, client, timers, status, rejection;

  const appends = () => node.heard.filter(({ op }) => op === "msg.append").map(({ offset, text }) => [offset, text]);

  beforeEach(async () => {
    node = oneConversation();
    status = rejection = null;
    node.intercept = (command, socket) => {
      const reply =
        command.op === "msg.close"
          ? { ok: { status: (status ??= command.status), length: 0 } }
          : command.op === "msg.get"
            ? { ok: { messages: [] } }
            : command.op === "msg.append" && rejection && { err: rejection };
      if (reply) socket.say({ re: command.rid, ...reply });
      return reply;
    };
    ({ client, timers } = await connected(node));
  });

  it("buffers an incomplete character, for both strings and bytes", async () => {
    await client.stream("c", slowly("a\ud83d", "", "\ude42", Uint8Array.of(0xc3), Uint8Array.of(0xbc), "\ud83d"));
    assert.deepEqual(appends(), [
      [0, "a"],
      [1, "🙂"],
      [5, "ü"],
      [7, "\ufffd"],
    ]);
    assert.equal(status, "done");
  });

  it("names the message by its id", async () => {
    await client.stream("c", slowly("a", "b"));
    const hasId = node.heard.filter(({ op }) => op === "msg.append").map(command => "id" in command);
    assert.deepEqual(hasId, [true, true]);
  });

  it("splits a long chunk between characters", async () => {
    const text = `a${"🙂".repeat(5000)}`;
    await client.stream("c", [text]);
    assert.equal(
      appends()
        .map(([, part]) => part)
        .join(""),
      text,
    );
    assert(appends().every(([, part]) => Buffer.byteLength(part) <= 16384));
  });

  it("retries an append, and batches the text written in the meantime", async () => {
    rejection = { code: "unavailable", retry: true, retry_after_ms: 500 };
    const writing = client.stream("c", slowly("a", "b", "c"));
    await timers.advance(100);
    rejection = null;
    await timers.advance(1000);
    await writing;
    assert.deepEqual(appends(), [
      [0, "a"],
      [0, "a"],
      [1, "bc"],
    ]);
  });

  it("keeps an idle message open, and ends the iterator after a reader's stop", async () => {
    let isCancelled = false;
    const writing = client.stream("c", {
      [Symbol.asyncIterator]: () => ({
        next: () => new Promise(() => {}),
        return: () => {
          isCancelled = true;
        },
      }),
    });
    await timers.advance(4000);
    assert.deepEqual(appends(), [
      [0, ""],
      [0, ""],
    ]);
    [status, rejection] = ["cancelled", { code: "closed" }];
    await timers.advance(2000);
    assert.deepEqual(await writing, { conv: "c", seq: 1, status: "cancelled", length: 0 });
    assert(isCancelled);
  });

  it("keeps the text before an error, and closes the message as failed", async () => {
    await assert.rejects(client.stream("c", ["a", { not: "text" }]), TypeError);
    assert.deepEqual([appends(), status], [[[0, "a"]], "failed"]);
  });

  it("stops reading an endless iterator when the message is full", async () => {
    rejection = { code: "too_large" };
    const endless = { [Symbol.iterator]: () => ({ next: () => ({ value: "a" }) }) };
    await assert.rejects(client.stream("c", endless), rejection);
    assert.equal(status, "failed");
  });
});
