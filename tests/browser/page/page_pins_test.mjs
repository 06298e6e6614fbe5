// Pinned messages on the page, in Chromium with a fake node.

import assert from "node:assert/strict";
import { after, before, beforeEach, describe, it } from "node:test";

import { FakeNode } from "../support/fake_node.mjs";
import { arrive_at } from "../support/fake_page.mjs";
import { chromium_is_here, launch_browser } from "../support/person.mjs";

const LIMIT_MS = 600_000;

let browser;
let node;
let group;

async function anna_in_group() {
  const anna = await arrive_at(node, browser, { hash: "#/c/g" });
  await anna.connected();
  await anna.sees("At noon");
  return anna;
}

/** The bar with the newest pin. */
const bar_of = ({ page }, text) => page.locator(".pin-bar", { hasText: text });

describe("pinned messages", {
  skip: chromium_is_here() ? false : "needs Chromium",
}, () => {
  before(async () => { browser = await launch_browser(); });
  after(() => browser?.close());
  beforeEach(() => {
    node = new FakeNode();
    group = node.add_lunch_group();
  });

  it("are in a bar and a list, where they can be unpinned",
     { timeout: LIMIT_MS }, async () => {
    group.pin("ben", 1);
    const anna = await anna_in_group();
    await bar_of(anna, "ben: When?").waitFor();
    await anna.act("At noon", "Pin");
    await anna.sees_notice("You pinned a message");
    await bar_of(anna, "anna: At noon").click();
    const list = anna.page.getByRole("dialog", { name: "Pinned messages" });
    assert.deepEqual(await list.locator(".text").allTextContents(),
                     ["At noon", "When?"]);
    await list.getByRole("button", { name: "Unpin" }).first().click();
    await bar_of(anna, "ben: When?").waitFor();
    await list.getByRole("button", { name: "Close" }).click();
    await anna.act("When?", "Unpin");
    await anna.page.locator(".pin-bar").waitFor({ state: "hidden" });
    await anna.leave();
  });

  it("follow what others do", { timeout: LIMIT_MS }, async () => {
    const anna = await anna_in_group();
    node.tell_entry(group.pin("ben", 2));
    await bar_of(anna, "anna: At noon").waitFor();
    await anna.sees_notice("ben pinned a message");
    node.tell_entry(group.edit("anna", 2, "At one"));
    await bar_of(anna, "anna: At one").waitFor();
    node.tell_entry(group.erase("anna", 2));
    await anna.page.locator(".pin-bar").waitFor({ state: "hidden" });
    await anna.leave();
  });

  it("can only be changed by those who may", { timeout: LIMIT_MS }, async () => {
    group.people.set("anna", "member");
    const anna = await anna_in_group();
    await anna.message("When?").locator(".bubble").hover();
    await anna.page.getByRole("button", { name: "React" }).waitFor();
    const pin = anna.page.getByRole("button", { name: "Pin", exact: true });
    assert.equal(await pin.count(), 0);
    node.tell_entry(group.update("ben", { open: true }));
    await pin.waitFor();
    await anna.leave();
  });
});
