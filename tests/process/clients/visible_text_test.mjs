// The Python SDK, the terminal client and push notifications show an approval request exactly as the JavaScript SDK
// does. browser/page_logic/approvals_test.mjs tests that this form shows every character.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { after, before, test } from "node:test";
import { visibleText } from "../../../clients/javascript/server.js";
import { APPROVAL_TEXTS } from "../lib/approval_texts.mjs";
import { Chat } from "../lib/chat.mjs";
import { Client } from "../lib/client.mjs";
import { inRepository } from "../lib/example.mjs";
import { Node } from "../lib/node.mjs";
import { Receiver } from "../lib/receiver.mjs";

const invisible = Array.from({ length: 0xe1000 }, (_, point) => String.fromCodePoint(point))
  .filter(character => !/[\p{Cn}\p{Co}\p{Cs}]/u.test(character) && visibleText(character) !== character)
  .join("");
const TEXTS = [` ${APPROVAL_TEXTS.join("")} `, invisible, "é e\u0301 日本語 שלום 🍵 \ue000\u{10ffff}"];
const buttons = { once: true, actions: [{ id: "yes", label: "⚠\ufe0f" }] };
let node, ann;

before(async () => {
  node = await Node.start({ args: ["--push-private"] });
  ann = await Client.open(node, (await node.accounts("ann"))[0]);
});
after(() => node?.remove());

test("the Python SDK", () => {
  const values = [...TEXTS, null, { a: ["\u202e", 1] }];
  const program = "import json, sys; print(json.dumps([visible_text(one) for one in json.load(sys.stdin.buffer)]))";
  const python = execFileSync(inRepository("scripts/deps/python.sh"), { encoding: "utf8" }).trim();
  const output = execFileSync(python, ["-c", `from caucus_chat import visible_text; ${program}`], {
    input: JSON.stringify(values),
  });
  assert.deepEqual(JSON.parse(output), values.map(visibleText));
});

test("the terminal client, also in an edit and a quote", async t => {
  const chat = await Chat.start(node, "bob");
  t.after(() => chat.kill());
  const shows = line => chat.when(line.slice(0, 200), () => chat.output.includes(`${line}\n`));
  const { conv } = await ann.ask("conv.create", { kind: "direct", members: ["bob"] });
  for (const text of TEXTS) {
    await ann.send(conv, text, buttons);
    await shows(`ann: ${visibleText(text)} <⚠<U+FE0F>>`);
  }
  await ann.ask("msg.edit", { conv, seq: 1, body: { text: invisible } });
  await shows(`edited #1: ${visibleText(invisible)}`);
  await ann.send(conv, "please", { reply_to: 1 });
  await shows(`> #1 ann: ${visibleText(invisible).slice(0, 60)}...`);
});

test("a Web Push notification", async t => {
  const receiver = await Receiver.start();
  t.after(() => receiver.stop());
  const cyd = await Client.open(node, (await node.accounts("cyd"))[0]);
  await cyd.ask("push.register", receiver.browser());
  await cyd.close();
  const { conv } = await ann.ask("conv.create", { kind: "direct", members: ["cyd"] });
  await ann.send(conv, `rm  *cache* \`\`\`\u202e${"x".repeat(300)}`, buttons);
  const { text } = await receiver.hears("the request", () => true, "web");
  assert.match(text, /^````\nrm␣␣\*cache\* ```<U\+202E>x+…\n````$/);
});
