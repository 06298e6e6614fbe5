// Tests contacts in the web client, in Chromium with a fake node.

import assert from "node:assert/strict";
import { after, before, beforeEach, describe, it } from "node:test";

import { FakeNode } from "../support/fake_node.mjs";
import { arriveAt } from "../support/fake_page.mjs";
import { chromiumIsHere, launchBrowser, PHONE } from "../support/user.mjs";

const LIMIT_MS = 600_000;

let browser;
let node;

async function annaAt(options = {}) {
  const anna = await arriveAt(node, browser, options);
  await anna.connected();
  return anna;
}

describe("contacts in the web client", {
  skip: chromiumIsHere() ? false : "needs Chromium",
}, () => {
  before(async () => {
    browser = await launchBrowser();
  });
  after(() => browser?.close());
  beforeEach(() => {
    node = new FakeNode();
    node.addConversation("d", 1);
    node.contacts.add("clara");
    node.contacts.add("dora");
  });

  it("can be added and removed with the keyboard", { timeout: LIMIT_MS }, async () => {
    const anna = await annaAt();
    const { page } = anna;
    await page.getByRole("button", { name: "Contacts", exact: true }).press("Enter");
    const dialog = page.getByRole("dialog", { name: "Contacts" });
    const row = name => dialog.locator(`[data-user="${name}"]`);
    await row("clara").getByText("Online").waitFor();
    node.tell({ ev: "presence", user: "clara", status: "busy", last_seen: 1 });
    await row("clara").getByText("Do not disturb").waitFor();
    const field = dialog.getByLabel("Add a contact");
    await field.fill("anna");
    await field.press("Enter");
    await dialog.getByRole("alert").getByText("You cannot add yourself.").waitFor();
    await field.fill("emil");
    await field.press("Enter");
    await row("emil").waitFor();
    await dialog.getByRole("button", { name: "Add ben to your contacts" }).press("Enter");
    await row("ben").waitFor();
    await dialog.getByRole("button", { name: "Remove clara" }).press("Enter");
    await row("clara").waitFor({ state: "detached" });
    await dialog.getByRole("button", { name: "Remove dora" }).and(page.locator(":focus")).waitFor();
    assert.deepEqual([...node.contacts].sort(), ["ben", "dora", "emil"]);
    await anna.leave();
  });

  it("report a user whom the node does not know", { timeout: LIMIT_MS }, async () => {
    node.intercept = ({ op, rid }, socket) =>
      op === "contact.add" && (socket.say({ re: rid, err: { code: "user_not_found" } }), true);
    const anna = await annaAt();
    await anna.page.getByRole("button", { name: "Contacts", exact: true }).click();
    await anna.page.getByLabel("Add a contact").fill("nobody");
    await anna.page.getByLabel("Add a contact").press("Enter");
    await anna.page.getByRole("alert").getByText("There is no user named nobody.").waitFor();
    await anna.leave();
  });

  it("can start a conversation, and fit on a phone", { timeout: LIMIT_MS }, async () => {
    node.intercept = ({ op, rid }, socket) =>
      op === "conv.create" && (socket.say({ re: rid, ok: { conv: "d", created: false } }), true);
    const anna = await annaAt({ viewport: PHONE, hasTouch: true });
    const { page } = anna;
    await page.getByRole("button", { name: "Contacts", exact: true }).tap();
    const wide = await page.locator(".contacts-dialog").evaluate(dialog => dialog.scrollWidth <= innerWidth);
    assert.ok(wide);
    await page.getByRole("button", { name: /^C?\s*clara/ }).tap();
    await page.locator(".contacts-dialog").waitFor({ state: "hidden" });
    await anna.sees("text 1");
    assert.deepEqual(node.heard.findLast(({ op }) => op === "conv.create").members, ["clara"]);
    await anna.leave();
  });

  it("can be added and removed at the top of a conversation", { timeout: LIMIT_MS }, async () => {
    const anna = await annaAt({ hash: "#/c/d" });
    const keep = anna.page.getByRole("button", { name: "Add to contacts" });
    for (const kept of [true, false]) {
      await keep.and(anna.page.locator(`[aria-pressed="${!kept}"]`)).click();
      await keep.and(anna.page.locator(`[aria-pressed="${kept}"]`)).waitFor();
      assert.equal(node.contacts.has("ben"), kept);
    }
    await anna.leave();
  });
});
