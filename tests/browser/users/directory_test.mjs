// Tests the search for users and public groups, in Chromium with a real node.

import assert from "node:assert/strict";
import { it } from "node:test";

import { button, withClub } from "../support/club.mjs";
import { checkScreen } from "../support/screens.mjs";

function chosenOption(page, name) {
  return page.getByRole("option", { name, selected: true });
}

withClub("the directory", [], club => {
  it("autocompletes unknown users from the first letter, and lists public groups", async () => {
    await club.group("ben", "Chess", [], true);
    await club.group("ben", "Rowing", [], true);
    await club.group("ben", "Chairs only");
    const ann = await club.visit("ann");
    const { page } = ann;
    const dialog = page.locator("#new-dialog");
    await page.locator("#new-conversation").click();
    await dialog.getByText("Rowing").waitFor();
    await dialog.getByLabel("People").fill("e");
    await chosenOption(page, "Émile Zola").waitFor();
    await checkScreen(page, "directory");
    await page.keyboard.press("Enter");
    await page.keyboard.press("Enter");
    await page.locator(".chat-title", { hasText: "Émile Zola" }).waitFor();

    await page.locator("#new-conversation").click();
    await dialog.getByLabel("Or join a public group").fill("ch");
    await dialog.getByText("Rowing").waitFor({ state: "detached" });
    assert.deepEqual(await dialog.locator(".records strong").allTextContents(), ["Chess"]);
    await button(dialog, "Join").click();
    await ann.seesNotice("You joined");
    const group = await ann.openGroup();
    await group.getByLabel("Add people").fill("olga b");
    await chosenOption(page, "Olga Berg").waitFor();
    await checkScreen(page, "add_people");
    await button(group, "Add").click();
    await ann.member("olga").getByText("Olga Berg").waitFor();
  });

  it("suggests a guest to an admin who adds people", async () => {
    await club.ask("olga", "user.put", { user: "g17", name: "Gus Hart", guest: true });
    const olga = await club.visit("olga", `#/c/${encodeURIComponent(await club.group("olga", "Audit"))}`);
    await (await olga.openGroup()).getByLabel("Add people").fill("gus h");
    await chosenOption(olga.page, "Gus Hart").waitFor();
  });

  it("is part of the search above the list", async () => {
    const olga = await club.visit("olga");
    const search = olga.page.getByLabel("Search", { exact: true });
    await search.fill("emi");
    const found = olga.page.getByRole("button", { name: "Émile Zola" });
    await found.waitFor();
    await checkScreen(olga.page, "search");
    await found.click();
    await olga.page.locator(".chat-title", { hasText: "Émile Zola" }).waitFor();
    assert.equal(await search.inputValue(), "");
  });

  it("adds a contact by a typed name", async () => {
    const { page } = await club.visit("ben");
    await button(page, "Contacts").click();
    await page.getByLabel("Add a contact").fill("Émile Zola");
    await button(page, "Add Émile Zola to your contacts").waitFor();
    await page.keyboard.press("Enter");
    await button(page, "Remove Émile Zola").waitFor();
  });

  it("completes a mention of a member whom the web client has not loaded", async () => {
    const members = Array.from({ length: 100 }, (_, i) => `m${i}`);
    for (const user of members) await club.ask("olga", "user.put", { user });
    const conv = await club.group("ben", "Everybody", [...members, "zola"]);
    const ben = await club.visit("ben", `#/c/${conv}`);
    await ben.seesStatus("online");
    await ben.begin("Hi @ém");
    await chosenOption(ben.page, "Émile Zola").click();
    assert.equal(await ben.page.locator("#composer").inputValue(), "Hi @zola ");
  });
});

withClub("without a directory", ["--directory", "off"], club => {
  it("an exact id leads to its owner, and not to a similar name", async () => {
    await club.ask("zola", "profile.set", { name: "Benno" });
    await club.ask("ann", "conv.create", { kind: "direct", members: ["zola"] });
    const ann = await club.visit("ann");
    await ann.row("Benno").waitFor();
    await ann.startConversation(["ben"]);
    await ann.page.locator(".chat-title", { hasText: "Ben Ott" }).waitFor();
    assert.deepEqual(
      club.sent.filter(({ op }) => ["user.search", "group.list"].includes(op)),
      [],
    );
  });
});
