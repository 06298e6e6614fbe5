// Tests how the SDK reads streamed messages, with a fake node.

import assert from "node:assert/strict";
import { beforeEach, describe, it } from "node:test";

import { connected, LONG_MS, oneGroup, reconnect } from "../support/client.mjs";
import { settled } from "../support/fake_timers.mjs";

describe("a reader", () => {
  let node, group, client, timers, heard, asked;

  const copy = text => ({ ...group.log[0], body: { text } });
  const append = (offset, text) => node.tell({ ev: "msg.appended", conv: "c", seq: 1, offset, text });
  const close = text =>
    node.tell(group.put("ben", { ev: "message.closed", target: 1, body: { text }, stream: "done" }));
  const conversation = () => client.conversations.get("c");

  async function respond(text) {
    await timers.advance(1000);
    assert.deepEqual(
      asked.map(({ seqs }) => seqs),
      [[1]],
    );
    node.tell({ re: asked.pop().rid, ok: { messages: [copy(text)], more: false } });
    await settled();
  }

  beforeEach(async () => {
    ({ node, group } = oneGroup());
    [heard, asked] = [[], []];
    group.put("ben", { cid: "s", body: { text: "a" }, stream: "open" });
    group.say("ben", "a later message");
    node.intercept = command => command.op === "msg.get" && asked.push(command);
    ({ client, timers } = await connected(node));
    client.on("stream", ({ message }) => heard.push(message.body?.text));
  });

  it("counts offsets in bytes, and applies each byte once", async () => {
    await client.loadOlder("c");
    append(1, "🙂");
    append(1, "🙂");
    append(1, "🙂\ufeffb");
    close("a🙂\ufeffbc");
    append(9, "c");
    await settled();
    assert.deepEqual(heard, ["a🙂", "a🙂\ufeffb", "a🙂\ufeffbc"]);
    assert.deepEqual(conversation().log.at(1), { ...copy(heard[2]), stream: "done" });
    assert.deepEqual([conversation().unfinished.size, asked], [0, []]);
  });

  it("who joins late loads the text once, and an older page does not shorten it", async () => {
    append(2, "c");
    append(3, "d");
    await respond("abc");
    await client.loadOlder("c");
    await timers.advance(LONG_MS);
    assert.deepEqual([heard, asked], [["abc", "abcd"], []]);
    assert.equal(conversation().log.at(1).body.text, "abcd");
  });

  it("fetches again if the response leaves a gap", async () => {
    await client.loadOlder("c");
    append(3, "d");
    await respond("ab");
    await respond("abc");
    assert.deepEqual(heard, ["ab", "abc", "abcd"]);
  });

  it("keeps a close event that arrives before the response", async () => {
    append(1, "b");
    close("abc");
    await respond("ab");
    assert.deepEqual([heard.at(-1), conversation().unfinished.size], ["abc", 0]);
  });

  it("fetches missed text although the latest seq is unchanged", async () => {
    await client.loadOlder("c");
    node.tell({ ev: "heads", heads: { c: 2 } });
    await respond("ab");
    group.row.unfinished = [copy("abc")];
    await reconnect(node, timers);
    node.drop(4100); // this close code makes the client start afresh instead of resuming with `sync`
    await timers.advance(2000);
    await respond("abcd");
    assert.deepEqual(heard, ["ab", "abc", "abcd"]);
  });

  it("forgets the text of a deleted message", async () => {
    await client.loadOlder("c");
    append(2, "c");
    node.tell(group.erase("ben", 1));
    await respond("abc");
    assert.deepEqual([heard, conversation().unfinished.size], [[undefined], 0]);
    assert.equal(conversation().log.at(1).body, undefined);
  });
});
