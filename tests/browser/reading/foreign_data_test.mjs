// Tests that content from other users is displayed as typed, and that a malformed message cannot break
// the display of other messages. Runs in Chromium with a real node. Each test also fails if the web
// client logs an error.

import assert from "node:assert/strict";
import { after, it } from "node:test";

import { button, withClub } from "../support/club.mjs";
import { FakeNode } from "../support/fake_node.mjs";
import { arriveAt } from "../support/fake_page.mjs";
import { assertShown, randomName, randomObject, randomText } from "../support/random_data.mjs";
import { checkScreen } from "../support/screens.mjs";
import { Site } from "../support/site.mjs";

const ODD_BODY = { text: { length: { toString: 1 } } };
const PLACEHOLDER = "Unsupported message";
const PATHS =
  String.raw`del C:\tmp\*.log on \\nas\team\_old, edit __init__.py` + " in src/*/a/*.js, count(*), sum(*), rm *.*";

const site = await Site.start();

const rowAt = (view, seq) => view.locator(`.message[data-seq="${seq}"]`).first();

async function openFrame(club, { context, name, faults }, conv) {
  site.html = `<iframe width="900" height="700" src="${club.base}/embed.html#conv=${conv}"></iframe>
    <script>onmessage = ({ source, data }) => data.caucus === "ready" && source.postMessage(
      { caucus: "token", token: "${club.sessions[name].token}" }, "*")</script>`;
  const page = await context.newPage();
  page.on("pageerror", error => faults.push(error.stack));
  page.on("console", line => /Error/.test(line.text()) && faults.push(line.text()));
  await page.goto(site.origin);
  const frame = page.frameLocator("iframe");
  await frame.locator("#composer").waitFor();
  return frame;
}

/** Creates one message with `body` in each possible message state. Returns the expected texts by seq. */
async function writeInAllStates(club, user, conv, body) {
  const ask = (op, fields) => club.ask(user, op, { conv, ...fields });
  const send = fields => club.say(user, conv, "", fields);
  const text = randomText();
  const stream = { stream: true, body: { ...body, text: "found " } };
  const seq = await send({ body });
  const [open, closed, edited] = [await send(stream), await send(stream), await send(stream)];
  await ask("msg.append", { seq: open, offset: 6, text });
  await ask("msg.close", { seq: closed, status: "failed" });
  await ask("msg.close", { seq: edited });
  await ask("msg.edit", { seq: edited, body });
  await club.ask("olga", "msg.pin", { conv, seq: edited });
  await ask("msg.react", { seq, reaction: randomName() });
  await club.ask("olga", "msg.report", { conv, seq: edited, reason: randomName() });
  const deleted = await send({ body });
  await ask("msg.delete", { seq: deleted });
  const reply = await send({ body, reply_to: edited, mentions: ["olga"] });
  await club.ask(user, "profile.set", { name: randomName(), about: randomName() });
  await club.ask("olga", "conv.update", { conv, title: randomName(), data: body });
  const shown = typeof body.text === "string" ? body.text : PLACEHOLDER;
  return [
    [seq, shown],
    [open, `found ${text}`],
    [closed, "found"],
    [edited, shown],
    [deleted, "Message deleted"],
    [reply, shown],
  ];
}

withClub("untrusted content", ["--allow-origin", site.origin], club => {
  after(() => site.stop());

  it("random bodies, names and data break nothing, in any state or view", async () => {
    const users = ["ann", "ben", "zola"];
    const conv = await club.group("olga", "Random", users);
    const olga = await club.visit("olga", `#/c/${conv}`);
    const { page } = olga;
    const frame = await openFrame(club, olga, conv);
    const bodies = [ODD_BODY, { text: `7${randomText()}` }, ...Array.from({ length: 4 }, () => randomObject())];
    const expected = [];
    for (const [i, body] of bodies.entries())
      expected.push(...(await writeInAllStates(club, users[i % users.length], conv, body)));
    const last = await club.say("ann", conv, "last");
    async function checkRows(view) {
      await rowAt(view, last).waitFor();
      for (const [seq, text] of expected) assertShown(text, await rowAt(view, seq).locator(".text").textContent());
    }
    await checkRows(frame);
    await checkRows(page);
    await page.reload(); // loads the same messages from the history
    await checkRows(page);
    for (const view of [frame, page]) {
      await view.locator(".replies").first().click();
      await view.getByRole("region", { name: "Replies" }).locator(".message").nth(1).waitFor();
      await view.getByTitle("Pinned messages").dispatchEvent("click");
      await button(view, "Unpin")
        .nth(bodies.length - 1)
        .waitFor();
    }
    await page.keyboard.press("Escape");
    await (await olga.openGroup()).locator('[data-user="zola"]').waitFor();
    await olga.closeGroup();
    await page.getByRole("searchbox", { name: "Search", exact: true }).fill("found");
    await page
      .locator("a.result")
      .nth(bodies.length - 1)
      .waitFor();
    await page.goto(`${club.base}/admin`);
    for (const [name, count] of [
      ["People", 4],
      ["Groups", 1],
      ["Reports", bodies.length],
    ]) {
      await page.getByRole("link", { name: new RegExp(`^${name}`) }).click();
      await page
        .getByRole("list", { name })
        .locator("> li")
        .nth(count - 1)
        .waitFor();
    }
  });

  it("a malformed body is one placeholder, which can be reported and deleted", async () => {
    const conv = await club.group("olga", "Odd", ["ben"]);
    const seq = await club.say("ben", conv, "", { stream: true });
    await club.ask("ben", "msg.close", { conv, seq });
    await club.ask("ben", "msg.edit", { conv, seq, body: ODD_BODY });
    await club.say("ben", conv, "next");
    const olga = await club.visit("olga", `#/c/${conv}`);
    await olga.seesExactly([PLACEHOLDER, "next"]);
    await olga.act(PLACEHOLDER, "More");
    await olga.page.getByRole("menuitem", { name: "Report" }).click();
    await button(olga.page, "Report").click();
    await olga.page.getByText("Reported to the admins.").waitFor();
    await olga.delete(PLACEHOLDER);
    await olga.seesExactly(["Message deleted", "next"]);
  });

  it("a row that fails to render keeps its menu, and does not break a reply that quotes it", async () => {
    const node = new FakeNode(); // a real node rejects these fields
    node.addConversation("c", 0, { kind: "group", role: "owner" });
    for (const fields of [{ reactions: { x: 5 } }, { files: [{ name: 5 }] }]) {
      const { seq } = Object.assign(node.append("c", "ben", ""), fields);
      node.append("c", "ben", "reply").reply_to = seq;
    }
    const anna = await arriveAt(node, club.browser, { hash: "#/c/c" });
    await anna.seesExactly([PLACEHOLDER, "reply", PLACEHOLDER, "reply"]);
    for (const seq of [1, 3]) {
      await rowAt(anna.page, seq).locator(".bubble").hover();
      await button(anna.page, "Delete").click();
      await anna.confirm("Delete");
      await rowAt(anna.page, seq).getByText("Message deleted").waitFor();
    }
    assert.match(anna.faults.join(), /TypeError/);
    await anna.context.close();
  });

  it("text is displayed as typed, also after conversion by an incoming webhook", async () => {
    const conv = await club.group("olga", "Typed", ["ben"]);
    const texts = [
      ["3. Mai\n10. Mai\n2026. Mai\n\n+ on\n- off", "3. Mai10. Mai2026. Mai+ on- off"],
      ["```cd /srv/app\nrm -r cache```\nok?", "cd /srv/app\nrm -r cacheok?"],
      [PATHS, PATHS],
      [
        "これは**「重要」**です [bank.example/login](https://evil.example) ann@example.org :tada:",
        "これは「重要」です bank.example/login (evil.example) ann@example.org 🎉",
      ],
    ];
    const { path } = await club.ask("olga", "hook.create", { conv, name: "CI" });
    for (const [text] of texts) {
      await fetch(club.base + path, { method: "POST", body: JSON.stringify({ text }) });
      await club.say("ben", conv, text);
    }
    const ben = await club.visit("ben", `#/c/${conv}`);
    await ben.seesExactly(texts.flatMap(([, shown]) => [shown, shown]));
    await ben.row("🎉").waitFor();
    await checkScreen(ben.page, "typed_text");
  });
});
