// Tests ambiguous input, such as duplicate JSON keys and invisible characters, which different
// parsers or users could interpret differently.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { addKey } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { outcome } from "../lib/commands.mjs";
import { Node } from "../lib/node.mjs";
import { upload } from "../lib/uploads.mjs";

const conv = "a:club";
let node, token, shop, seq;

before(async () => {
  node = await Node.start();
  token = await addKey(node, "shop");
  shop = await Client.open(node, { user: "shop", token });
  for (const user of ["ann", "bob"]) await shop.ask("user.put", { user, restricted: false });
  await shop.ask("conv.put", { conv });
  ({ seq } = await shop.send(conv, "first"));
});
after(() => node?.remove());

/// Sends the command with `json` in place of "@", and returns the whole response.
async function askRaw(command, json) {
  const reply = await fetch(`${node.http}/api/v1/commands`, {
    method: "POST",
    headers: { authorization: `Bearer ${token}` },
    body: JSON.stringify(command).replace('"@"', json),
  });
  return reply.text();
}

test("no body and no data may have a key twice", async () => {
  for (const command of [
    { op: "msg.send", conv, cid: "a", body: "@" },
    { op: "msg.send", conv, cid: "b", body: "@", stream: true },
    { op: "msg.edit", conv, seq, body: "@" },
    { op: "msg.import", conv, messages: [{ from: "ann", ts: 1, cid: "c", body: "@" }] },
    { op: "conv.create", kind: "group", data: "@" },
    { op: "conv.update", conv, data: "@" },
    { op: "conv.put", conv, data: "@" },
    { op: "user.put", user: "ann", data: "@" },
  ]) {
    for (const json of [
      '{"text":"a","n":1,"text":"b"}',
      '{"text":"a","\\u0074ext":"b"}',
      '{"a":[{"b":{"c":1,"c":1}}]}',
      '{"\\ud800":1,"\\udc00":2}',
      ...(command.body ? ['{"text":"a","TEXT":"b"}'] : []),
    ])
      assert.match(await askRaw(command, json), /bad_request.*duplicate/, `${command.op} ${json}`);
    assert.match(await askRaw(command, '{"a":{"a":1},"A":[{"a":1},{"a":1}]}'), /"ok"/);
  }
});

test("a stream gets no `text` beside a `TEXT`", () =>
  assert.rejects(shop.ask("msg.send", { conv, cid: "upper", body: { TEXT: "benign" }, stream: true }), /duplicate/));

test("a direct conversation takes no settings", async () => {
  for (const setting of [{ title: "Your bank" }, { data: { paid: true } }, { open: true }])
    assert.equal(
      await shop.rejection("conv.create", { as: "ann", kind: "direct", members: ["bob"], ...setting }),
      "bad_request",
    );
});

const newest = async () => (await shop.ask("msg.history", { conv, limit: 1 })).messages[0];
const titleAfter = async (op, fields) =>
  (await shop.ask("conv.info", { conv: (await shop.ask(op, fields)).conv })).title;

/// Each function stores a user-visible label, such as a group title, and returns the label as other
/// users receive it.
const labels = {
  "conv.create": title => titleAfter("conv.create", { kind: "group", members: [], title }),
  "conv.update": title => titleAfter("conv.update", { conv, title }),
  "conv.put": title => titleAfter("conv.put", { conv, title }),
  "user.put": async name => (await shop.ask("user.put", { user: "ann", name })).name,
  "profile.set": async about => (await shop.ask("profile.set", { as: "ann", about })).about,
  "hook.create": async name => (await shop.ask("hook.create", { conv, name })).name,
  "an upload": async filename => {
    await shop.send(conv, "", { files: [{ id: await upload(node, token, "x", { conv, filename }) }] });
    return (await newest()).files[0].name;
  },
  "msg.react": async reaction => {
    await shop.ask("msg.react", { conv, seq: (await shop.send(conv, "x")).seq, reaction });
    return Object.keys((await newest()).reactions)[0];
  },
  "msg.report": async reason => {
    await shop.ask("report.close", { conv, seq });
    await shop.ask("msg.report", { conv, seq, reason });
    return (await shop.ask("report.list")).reports[0].reason;
  },
};

test("labels lose invisible characters or are rejected, but keep the joiners that they need", async () => {
  for (const [op, store] of Object.entries(labels)) {
    for (const sign of "\u202e\u009b\u2028\u2800\u200b\u2066\u3164\ufff9\u{e0041}") {
      const stored = await outcome(store(`${sign}👍${sign}`));
      assert.match(stored.error ?? stored, /^(👍|bad_request)$/, `${op} ${escape(sign)}`);
    }
    for (const text of [
      "نمی\u200cدانم",
      "👩🏿\u200d❤\ufe0f\u200d👨🏻",
      "1\ufe0f\u20e3",
      "🏴\u{e0067}\u{e0062}\u{e0073}\u{e0063}\u{e0074}\u{e007f}",
    ])
      assert.equal(await store(text), text, op);
  }
  assert.equal(await labels["conv.put"]("an\u202e old\u2028export"), "an old export");
  assert(Buffer.byteLength(await labels["conv.put"]("\u0958".repeat(85))) <= 256);
});

test("a message must show something, unless it is streamed or imported", async () => {
  const message = { cid: "unseen", body: { text: "\u200b\u200b" } };
  assert.equal(await shop.rejection("msg.send", { conv, ...message }), "bad_request");
  assert.equal(await shop.rejection("msg.edit", { conv, seq, ...message }), "bad_request");
  await shop.ask("msg.send", { conv, ...message, stream: true });
  await shop.ask("msg.import", { conv, messages: [{ from: "ann", ts: 1, ...message }] });
});
