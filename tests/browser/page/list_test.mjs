// A long list of conversations on two devices, with a real node.

import assert from "node:assert/strict";
import { before, it } from "node:test";

import { laterTimestamp, until } from "../../process/lib/wait.mjs";
import { button, withClub } from "../support/club.mjs";
import { checkScreen } from "../support/screens.mjs";

async function choose(user, name, item) {
  await button(user.row(name).locator(".."), "Options").click();
  await user.page.getByRole("menuitem", { name: item }).click();
}

const hasDraft = ({ page }, text) =>
  page.waitForFunction(wanted => document.querySelector("#composer").value === wanted, text);

withClub("the list of conversations", ["--group-notifications", "all"], club => {
  const convs = {};
  let mention;

  before(async () => {
    const direct = await club.ask("zola", "conv.create", { kind: "direct", members: ["olga"] });
    await club.say("olga", direct.conv, "Salut");
    for (const title of ["Budget", "Chess", "Noise"]) convs[title] = await club.group("ben", title, ["olga"]);
    mention = await club.say("ben", convs.Budget, "@olga, yes or no?", { mentions: ["olga"] });
    await club.say("ben", convs.Budget, "Anyway");
    await club.ask("olga", "conv.move", { conv: convs.Chess, folder: "favourites" });
    await club.ask("olga", "conv.notify", { conv: convs.Noise, level: "nothing" });
    await club.say("ben", convs.Noise, "la la");
    for (let i = 0; i < 100; ++i)
      await club.group(["ann", "ben", "zola", "olga"][i % 4], `Project ${i}`, ["olga"], true);
    await laterTimestamp();
  });

  it("begins with old mentions and favourites, and is the same on all devices", async () => {
    const lunch = await club.group("ben", "Lunch", ["olga"]);
    await club.ask("olga", "msg.report", { conv: convs.Budget, seq: mention });
    const [desk, phone] = [await club.visit("olga"), await club.visit("olga")];
    assert.deepEqual((await desk.page.locator(".row-name").allTextContents()).slice(0, 3), [
      "Budget",
      "Chess",
      "Lunch",
    ]);
    assert.match(await desk.page.title(), /^\(2\)/);
    assert.equal(club.sent.filter(({ op }) => op === "conv.list").length, 4);
    await desk.page.getByRole("link", { name: "Reported messages 1" }).waitFor();
    await desk.row("You are mentioned").waitFor();

    await desk.page.evaluate(() => location.assign("#/settings"));
    await desk.page.getByLabel("Compact conversation list").check();
    await button(desk.page, "Close settings").click();
    await desk.page.locator(".settings-page").waitFor({ state: "hidden" });
    await desk.page.reload();
    await desk.page.getByRole("link", { name: "Reported messages 1" }).waitFor();
    await desk.row("Budget").waitFor();
    await checkScreen(desk.page, "list-compact");
    await desk.page.setViewportSize({ width: 1280, height: 720 });
    const { y, height } = await until("row 20", () => desk.page.locator(".row").nth(19).boundingBox());
    assert(y + height <= 720, `row 20 ends at ${y + height}`);

    await button(phone.page, "Direct").click();
    await phone.row("Émile Zola").waitFor();
    assert.equal(await phone.page.locator(".row").count(), 1);
    await button(phone.page, "All").click();

    await choose(desk, "Lunch", "Archive");
    await phone.row("Lunch").waitFor({ state: "detached" });
    await button(phone.page, "Archive").click();
    await phone.row("Lunch").waitFor();
    await club.say("ben", lunch, "Pizza?");
    await desk.row("Pizza?").waitFor();

    await button(phone.page, "Unread").click();
    await phone.row("Noise").waitFor();
    await checkScreen(phone.page, "list-unread");
    for (const title of ["Budget", "Lunch"]) {
      await desk.page.keyboard.press("Alt+Shift+ArrowDown");
      await desk.page.locator(".chat-title", { hasText: title }).waitFor();
      await phone.row(title).waitFor({ state: "detached" });
    }
    await club
      .say("olga", convs.Chess, "e4")
      .then(reply_to => club.say("ben", convs.Chess, "e5", { reply_to, thread_only: true }));
    await desk.row("Chess").getByLabel("1 unread").waitFor();
    await button(desk.page, "Mark all as read").click();
    await desk.confirm("Mark as read");
    await phone.page.getByText("You're all caught up.").waitFor();
  });

  it("is one tab stop, and keeps the focus while rows move", async () => {
    await club.ask("olga", "mark.read", { conv: convs.Budget, seq: mention });
    const olga = await club.visit("olga");
    const { page } = olga;
    const press = async (key, name) => {
      await page.keyboard.press(key);
      await page.locator(":is(.row, .menu-item):focus", { hasText: name }).waitFor();
    };
    await olga.row("Chess").waitFor();
    await button(page, "Mark all as read").focus();
    await press("Tab", "Chess");
    await press("ArrowDown", "Project");
    await press("End", "Émile Zola");
    const conv = await page.locator(":focus").getAttribute("data-conv");
    await club.say("zola", conv, "Bonjour");
    await page.locator(".row:focus", { hasText: "Bonjour" }).waitFor();
    await press("Shift+F10", "Add to favourites");
    await club.say("zola", conv, "Encore");
    await olga.row("Encore").waitFor();
    await press("Escape", "Encore");
    await page.keyboard.press("ArrowRight");
    await press("Enter", "Add to favourites");
    await press("End", "archive");
    await press("Enter", "Project");
    await press("Home", "Chess");
    await page.locator(".list").evaluate(list => list.scrollTo(0, list.scrollHeight));
    await page.locator(".row:focus", { hasText: "Project" }).waitFor();
    assert.equal(await page.locator(".list :is(a, button):not([tabindex='-1']):visible").count(), 1);
  });

  it("finds public groups and a sender's messages", async () => {
    const conv = await club.group("ben", "Project Zebra billing", ["zola"], true);
    await club.group("ben", "Apollo launch", [], true);
    await club.ask("zola", "profile.set", { name: "Émile Ott" });
    const [old] = (await club.ask("olga", "group.list", { text: "Project 0" })).groups;
    const olga = await club.visit("olga", `#/c/${old.conv}`);
    const { page } = olga;
    await page.locator(".chat-title", { hasText: "Project 0" }).waitFor();
    assert(club.sent.filter(({ op }) => op === "conv.list").length <= 2, "a link loads only its conversation");
    const dialog = page.getByRole("dialog");
    const input = dialog.getByRole("combobox");
    await button(page, "Browse groups").click();
    await button(dialog, "Join").waitFor();
    await checkScreen(page, "browse-groups");
    await button(dialog, "Show more").click();
    await dialog.getByText("Project 60").waitFor();
    await dialog.getByLabel("Public groups").fill("launch");
    await dialog.getByText("Project").first().waitFor({ state: "detached" });
    await button(dialog, "Join").click();
    await olga.seesNotice("You joined");

    await page.keyboard.press("Control+k");
    // Olga is in the first 100 groups that match "project".
    for (const text of ["project", "zebra"]) {
      await input.fill(text);
      await page.getByRole("option", { name: "Project Zebra billing Join" }).waitFor();
    }
    await page.keyboard.press("Enter");
    await page.locator(".chat-title", { hasText: "Zebra" }).waitFor();

    await club.say("ben", conv, "The billing run failed for all customers in the northern region");
    await club.say("zola", conv, "Billing works for me");
    await club.say("zola", conv, "Merci");
    // Olga's list has more than one page, and group ids are random.
    await until("the group in Olga's list, which a search covers", async () =>
      (await club.ask("olga", "conv.list", { order: "recent" })).conversations.some(row => row.conv === conv),
    );
    await page.keyboard.press("Control+k");
    await input.fill("billing from:ott");
    await page.getByRole("option", { name: "Ben Ott" }).click();
    await page.getByRole("option", { name: "The billing run" }).waitFor();
    await checkScreen(page, "switcher-sender");
    await page.keyboard.press("Enter");
    await page.getByRole("heading", { name: "Messages from Ben Ott" }).waitFor();
    assert.deepEqual(await page.locator(".result mark").allTextContents(), ["billing"]);
    await page.getByRole("searchbox").fill("from:ott");
    await page.getByText("Several users match").waitFor();
    await checkScreen(page, "search-senders");
    await page.locator(".results button", { hasText: "Émile" }).click();
    await page.locator(".result", { hasText: "Merci" }).waitFor();
    await page.locator(".chat-head .icon-search").click();
    await dialog.getByRole("searchbox").fill("from:emile billing");
    await dialog.getByText("works for me").waitFor();
    assert.equal(await dialog.locator(".result").count(), 1);
  });

  it("shows a draft on the other device, until it is sent there", async () => {
    for (const title of ["Hikes", "Books"]) await club.group("ann", title);
    const [desk, phone] = [await club.visit("ann"), await club.visit("ann")];
    await desk.open("Hikes");
    await desk.write("Who is in?");
    await desk.begin("On Sunday");
    await desk.open("Books");
    await phone.row("On Sunday").getByText("Draft").waitFor();
    for (const user of [desk, phone]) {
      await user.open("Hikes");
      await hasDraft(user, "On Sunday");
    }
    await phone.page.locator("#composer").press("Enter");
    await hasDraft(desk, "");
    assert.deepEqual(
      club.sent.filter(({ op }) => op === "conv.draft").map(({ draft }) => draft),
      [{ text: "On Sunday" }, undefined],
    );
  });
});
