// Tests pinned messages in the web client, in Chromium with a fake node.

import assert from "node:assert/strict";
import { after, before, beforeEach, describe, it } from "node:test";

import { FakeNode } from "../support/fake_node.mjs";
import { arriveAt } from "../support/fake_page.mjs";
import { chromiumIsHere, launchBrowser } from "../support/user.mjs";

const LIMIT_MS = 600_000;

let browser;
let node;
let group;

async function annaInGroup() {
  const anna = await arriveAt(node, browser, { hash: "#/c/g" });
  await anna.connected();
  await anna.sees("At noon");
  return anna;
}

/** Locates the bar that shows the latest pinned message. */
const barOf = ({ page }, text) => page.locator(".pin-bar", { hasText: text });

describe("pinned messages", {
  skip: chromiumIsHere() ? false : "needs Chromium",
}, () => {
  before(async () => {
    browser = await launchBrowser();
  });
  after(() => browser?.close());
  beforeEach(() => {
    node = new FakeNode();
    group = node.addLunchGroup();
  });

  it("are in a bar and a list, where they can be unpinned", { timeout: LIMIT_MS }, async () => {
    group.pin("ben", 1);
    const anna = await annaInGroup();
    await barOf(anna, "ben: When?").waitFor();
    await anna.act("At noon", "Pin");
    await barOf(anna, "anna: At noon").click();
    const list = anna.page.getByRole("dialog", { name: "Pinned messages" });
    assert.deepEqual(await list.locator(".text").allTextContents(), ["At noon", "When?"]);
    await list.getByRole("button", { name: "Unpin" }).first().click();
    await barOf(anna, "ben: When?").waitFor();
    await list.getByRole("button", { name: "Close" }).click();
    await anna.act("When?", "Unpin");
    await anna.page.locator(".pin-bar").waitFor({ state: "hidden" });
    await anna.leave();
  });

  it("follow what happened while the web client was offline", { timeout: LIMIT_MS }, async () => {
    const anna = await annaInGroup();
    await anna.sees("At noon");
    group.pin("ben", 1);
    node.tell({ ev: "heads", heads: { g: group.log.length } });
    await barOf(anna, "ben: When?").waitFor();
    await anna.leave();
  });

  it("follow what others do", { timeout: LIMIT_MS }, async () => {
    const anna = await annaInGroup();
    node.tellEntry(group.pin("ben", 2));
    await barOf(anna, "anna: At noon").waitFor();
    node.tellEntry(group.edit("anna", 2, "At one"));
    await barOf(anna, "anna: At one").waitFor();
    node.tellEntry(group.erase("anna", 2));
    await anna.page.locator(".pin-bar").waitFor({ state: "hidden" });
    await anna.leave();
  });

  it("can be changed only with permission", { timeout: LIMIT_MS }, async () => {
    group.users.set("anna", "member");
    const anna = await annaInGroup();
    await anna.message("When?").locator(".bubble").hover();
    await anna.page.getByRole("button", { name: "React" }).waitFor();
    const pin = anna.page.getByRole("button", { name: "Pin", exact: true });
    assert.equal(await pin.count(), 0);
    node.tellEntry(group.update("ben", { open: true }));
    await pin.waitFor();
    await anna.leave();
  });
});
