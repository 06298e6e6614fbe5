// Feeds `caucus chat` random bodies, names and `data`, in every message state. A malformed message must
// not affect the display of other messages.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Chat, ScreenChat } from "../lib/chat.mjs";
import { Node } from "../lib/node.mjs";
import { upload } from "../lib/uploads.mjs";

const ROUNDS = 80;
const pieces = [
  "a",
  " ",
  "\n",
  "\r",
  "\b",
  "\0",
  "\x07",
  "\x7f",
  "\x1b]0;x",
  "\x1bP",
  "\x9b2J",
  "\x85",
  "\u2028",
  "\u202e",
  "\u2067",
  "\u061c",
  "\u0301".repeat(9),
  "\u0378",
  "\uffff",
  "\ud83d",
  "北",
  "👩‍👧",
  "%n%s",
  "\\",
  '"',
];
const keys = ["text", "length", "ev", "seq", "body", "files", "deleted", "__proto__", ""];
/// JSON that `JSON.stringify` cannot write.
const numbers = ["1e308", "1e999", "-0", "1e-999", "9".repeat(30)];
const harmful = /[\0-\t\v-\x1f\x7f-\x9f\u061c\u2028-\u202e\u2066-\u2069]/;

let seed = 43;
const below = count => (seed = (seed * 48271) % 2147483647) % count;
const pick = list => list[below(list.length)];
const some = make => Array.from({ length: below(4) }, make);
const text = () => `x${some(() => pick(pieces)).join("")}`;
const object = (depth = 0) => Object.fromEntries(some(() => [pick([...keys, text()]), value(depth + 1)]));
const value = depth =>
  pick([
    text,
    () => pick([null, true, -1]),
    () => `<${pick(numbers)}>`,
    ...(depth < 3 ? [() => object(depth), () => some(() => value(depth + 1))] : []),
  ])();
const body = () => ({ ...object(), text: pick([text(), text().repeat(99), value(0), undefined]) });

/// Returns the seqs of the messages that the node has accepted.
async function writeOddThings(node, token, ask, conv) {
  const seqs = [];
  const accepted = new Set();
  for (let round = 0; round < ROUNDS; ++round) {
    const id = round % 8 === 0 && (await upload(node, token, "x", { conv, filename: text() }));
    const stream = round % 2 === 1;
    const { seq } =
      (await ask("msg.send", {
        conv,
        cid: `${round}`,
        stream,
        reply_to: seqs.at(-1),
        body: stream ? { ...object(), text: "x" } : body(),
        files: id ? [{ id }] : undefined,
      })) ?? {};
    if (!seq) continue;
    seqs.push(seq);
    for (const [op, fields] of Object.entries({
      "msg.append": { conv, seq, offset: 1, text: text() },
      "msg.close": { conv, seq, status: pick(["done", "cancelled", "failed"]) },
      "msg.edit": { conv, seq, body: body() },
      "msg.react": { conv, seq, reaction: text() },
      "msg.pin": { conv, seq },
      "msg.delete": { conv, seq },
      "conv.update": pick([
        { conv, title: text() },
        { conv, data: object() },
      ]),
      "profile.set": { name: text() },
    }))
      if (below(4) < (op === "msg.delete" ? 1 : 3) && (await ask(op, fields))) accepted.add(op);
  }
  assert.equal(accepted.size, 8, [...accepted].join());
  return seqs;
}

test("malformed data never crashes the client, controls the terminal, or leaves its row", async t => {
  const node = await Node.start();
  t.after(() => node.remove());
  const [{ token }] = await node.accounts("eve", "ann");
  const ask = async (op, fields) =>
    (
      await (
        await fetch(`${node.http}/api/v1/commands`, {
          method: "POST",
          headers: { authorization: `Bearer ${token}` },
          body: JSON.stringify({ op, ...fields }).replace(/"<([-\de]+)>"/g, "$1"),
        })
      ).json()
    ).ok;
  const live = new Chat(node, "ann");
  t.after(() => live.kill());
  await live.says(/online as/);
  const { conv } = await ask("conv.create", { kind: "group", members: ["ann"] });
  await ask("msg.send", { conv, cid: "first", body: { text: "the start" } });
  await live.says(/the start$/m);
  const seqs = await writeOddThings(node, token, ask, conv);
  await ask("msg.send", { conv, cid: "last", body: { text: "the end" } });

  const later = new Chat(node, "ann", "--open", conv);
  const screen = new ScreenChat(node, "ann", { rows: 1000, more: ["--open", conv] });
  t.after(() => [later, screen].forEach(chat => chat.kill()));
  later.write("/history 1000\n/pins\n/who\n/list\n");
  for (const chat of [live, later]) {
    await chat.says(/the end$/m);
    chat.endInput();
    assert.equal(await chat.ends(), 0, chat.errors);
    assert.doesNotMatch(chat.output, harmful);
    for (const line of chat.output.trimEnd().split("\n")) assert.match(line, /^(\* |\[.*\] (> )?#\d+)/);
    for (const seq of seqs) assert.equal(chat.output.split(`] #${seq} `).length, 2, `#${seq}`);
  }
  await screen.shows(/the end/);
  screen.write("\x04");
  assert.equal(await screen.ends(), 0);
  assert.doesNotMatch(screen.text.replace(/[\0\b\t\r]|\x1bM/g, ""), harmful); // ignores ncurses cursor moves
});
