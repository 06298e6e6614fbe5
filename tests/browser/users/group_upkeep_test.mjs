// Tests a group's topic, searching within the group, and replacing a disabled owner, in Chromium
// with a real node.

import assert from "node:assert/strict";
import { before, it } from "node:test";

import { button, withClub } from "../support/club.mjs";
import { checkScreen } from "../support/screens.mjs";
import { upload } from "../../process/lib/uploads.mjs";

withClub("a long-lived group", ["--server-name", "Lakeside Rowing"], club => {
  let conv;
  before(async () => {
    const crowd = Array.from({ length: 100 }, (_, i) => `rower${i}`);
    await Promise.all(crowd.map(user => club.ask("olga", "user.put", { user })));
    conv = await club.group("ben", "Regatta", ["ann", ...crowd, "zola"]);
    const id = await upload({ http: club.base }, club.sessions.ben.token, "8:00", { conv, filename: "schedule.pdf" });
    await club.say("ben", conv, "The boats leave early", { files: [{ id }] });
    await club.say("zola", conv, "Which boats?");
    await club.say("ann", conv, "All of them");
  });

  it("is searched by author and date, and lists its files", async () => {
    const { page } = await club.visit("ann", `#/c/${conv}`);
    const finds = (...texts) =>
      page.waitForFunction(
        wanted => wanted === [...document.querySelectorAll(".result-text")].map(node => node.textContent).join(),
        texts.join(),
      );
    await button(page, "Find messages and files").click();
    const today = await page.evaluate(() => new Date().toLocaleDateString("sv"));
    await page.getByLabel("To", { exact: true }).fill(today);
    await finds("All of them", "Which boats?", "The boats leave early");
    await page.getByLabel("Sender", { exact: true }).fill("emi");
    await page.getByRole("option", { name: "Émile Zola" }).click();
    await finds("Which boats?");
    await page.getByLabel("To", { exact: true }).fill("2020-01-01");
    await page.getByText("No messages found.").waitFor();
    await page.getByLabel("To", { exact: true }).fill("");
    await button(page, "Deselect Émile Zola").click();
    await button(page, "Files").click();
    await finds("The boats leave early");
    await page.getByRole("dialog").getByRole("link", { name: "schedule.pdf" }).waitFor();
    await checkScreen(page, "conversation_files");
    await page.locator(".result").click();
    await page.getByRole("dialog").waitFor({ state: "detached" });
  });

  it("gets a new owner from an admin, who finds a member and sets a topic", async () => {
    const ann = await club.visit("ann", `#/c/${conv}`);
    await ann.page.locator(".author", { hasText: "Ben Ott" }).waitFor();
    for (const user of ["ben", "zola"]) await club.ask("olga", "user.put", { user, disabled: true });
    await ann.page.locator(".author", { hasText: "Ben Ott (disabled)" }).waitFor();
    const olga = await club.visit("olga", "admin#groups");
    const { page } = olga;
    await button(page, "Manage").click();
    await olga.manageMember("Ann Lee", "Owner");
    await checkScreen(page, "admin_group");
    await olga.manageMember("Ben Ott (disabled)", "Remove from group");
    await button(page, "Remove").click();
    await page.locator('[data-user="ben"]').waitFor({ state: "detached" });

    const group = await ann.openGroup("Settings");
    await group.getByLabel("Topic").fill("On **Saturday**");
    await ann.page.keyboard.press("Enter");
    await ann.page.locator(".chat-subtitle", { hasText: "On Saturday" }).waitFor();
    assert.equal((await club.ask("ann", "conv.info", { conv })).topic, "On **Saturday**");
    await group.getByRole("tab", { name: "Members" }).click();
    await group.getByLabel("Search members").fill("emi");
    await group.getByLabel("Manage Émile Zola (disabled)").waitFor();
    assert.equal(await group.locator("[data-user]").count(), 1);
    await checkScreen(ann.page, "group_members");

    await group.getByRole("tab", { name: "Banned" }).click();
    await button(group, "Unban Ben Ott (disabled)").waitFor();
    await checkScreen(ann.page, "group_bans");
    await button(group, "Unban Ben Ott (disabled)").click();
    await group.getByText("No banned users.").waitFor();
    assert.deepEqual((await club.ask("ann", "conv.bans", { conv })).bans, []);
  });
});
