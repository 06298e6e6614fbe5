// Tests how `ban` finds and deletes a member's last day of messages, with a fake node.

import assert from "node:assert/strict";
import { describe, it } from "node:test";

import { ban } from "../../../clients/javascript/caucus.js";
import { connected, LONG_MS, oneGroup } from "../support/client.mjs";

const HOUR_MS = 3_600_000;
/** The server's time, which is years from that of the client. */
const NOW = 1_800_000_000_000;

/** Ben has written 250 messages two days ago, and 120 since. `refuse(seq)` may return the error of a deletion. */
async function flood() {
  const { node, group } = oneGroup();
  const say = (from, hoursAgo, fields) => group.put(from, { body: {}, ts: NOW - hoursAgo * HOUR_MS, ...fields }).seq;
  for (let i = 0; i < 250; ++i) say("ben", 48);
  say("ben", 24.01);
  const recent = Array.from({ length: 119 }, (_, i) => say("ben", 23.99, { thread_only: i % 2 === 0 }));
  say("anna", 2);
  group.erase("ben", say("ben", 2));
  say("ben", 1000, { imported: true });
  recent.push(say("ben", 1));
  group.put("ben", { ev: "conv.member_added", members: ["clara"], ts: NOW });
  const { client, timers } = await connected(node);
  const scene = { client, recent, ops: [], deleted: [], progress: [], refuse: () => {} };
  node.intercept = ({ op, rid, seq }, socket) => {
    scene.ops.push(op);
    if (op === "conv.remove") socket.say({ re: rid, ok: { ts: NOW } });
    if (op !== "msg.delete") return op === "conv.remove";
    const err = scene.refuse(seq);
    if (!err) scene.deleted.push(group.erase("anna", seq).target);
    socket.say({ re: rid, ...(err ? { err } : { ok: {} }) });
    return true;
  };
  scene.ban = async options => {
    const onProgress = counts => scene.progress.push(counts);
    const result = ban(client, "c", "ben", { deleteMessages: true, onProgress, ...options }).catch(error => error);
    await timers.advance(LONG_MS);
    return result;
  };
  return scene;
}

describe("ban", () => {
  it("removes first, and deletes only that member's last 24 hours, despite rate limits", async () => {
    const scene = await flood();
    const limited = new Set(scene.recent.slice(0, 10));
    scene.refuse = seq => limited.delete(seq) && { code: "rate_limited", retry: true, retry_after_ms: 500 };
    assert.deepEqual(await scene.ban(), { deleted: 120 });
    assert.deepEqual(scene.ops.slice(0, 4), ["conv.remove", "msg.history", "msg.history", "msg.delete"]);
    assert.deepEqual(new Set(scene.deleted), new Set(scene.recent));
    assert.deepEqual(scene.progress.slice(0, 2), [
      { deleted: 0, remaining: null },
      { deleted: 0, remaining: 120 },
    ]);
  });

  it("reports what remains after an error, and a second call deletes the rest", async () => {
    const scene = await flood();
    scene.refuse = seq => seq === scene.recent[60] && { code: "forbidden" };
    assert.equal((await scene.ban()).code, "forbidden");
    const deleted = scene.deleted.length;
    assert.ok(deleted < 100);
    assert.deepEqual(scene.progress.at(-1), { deleted, remaining: 120 - deleted });
    scene.refuse = seq => seq === scene.recent[0] && { code: "message_not_found" };
    assert.deepEqual(await scene.ban(), { deleted: 120 - deleted });
  });

  it("fails if the day reaches into hidden history, but not into expired history", async () => {
    for (const [joined_after, code] of [
      [9, "forbidden"],
      [0, undefined],
    ]) {
      const scene = await flood();
      const responses = { "msg.history": { messages: [], more: false, first_seq: 10 }, "conv.info": { joined_after } };
      const persist = scene.client.persist.bind(scene.client);
      scene.client.persist = async (op, fields) => responses[op] ?? persist(op, fields);
      assert.equal((await scene.ban()).code, code);
      assert.equal(scene.progress.at(-1).remaining, code ? null : 0);
    }
  });

  it("deletes nothing unless asked, or once it is aborted", async () => {
    const scene = await flood();
    assert.deepEqual(await scene.ban({ deleteMessages: undefined }), { deleted: 0 });
    const stop = new AbortController();
    const onProgress = ({ remaining }) => remaining && stop.abort();
    assert.equal((await scene.ban({ signal: stop.signal, onProgress })).name, "AbortError");
    assert.deepEqual(scene.deleted, []);
  });
});
