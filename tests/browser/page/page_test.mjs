// Tests the web client's keyboard and screen reader access and its error messages, in Chromium with
// a fake node.

import assert from "node:assert/strict";
import { after, before, beforeEach, describe, it } from "node:test";

import { FakeNode } from "../support/fake_node.mjs";
import { arriveAt } from "../support/fake_page.mjs";
import { chromiumIsHere, launchBrowser } from "../support/user.mjs";

const LIMIT_MS = 600_000;

let browser;
let node;
let group;

/** Opens the group in Anna's web client. */
async function annaInGroup() {
  const anna = await arriveAt(node, browser, { hash: "#/c/g" });
  await anna.connected();
  await anna.page.locator(".bubble").first().waitFor();
  return anna;
}

function reject(op, code, text) {
  node.intercept = (command, socket) =>
    command.op === op && (socket.say({ re: command.rid, err: { code, text } }), true);
}

describe("the web client", {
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

  it("lists older conversations when the end of the list comes into view", { timeout: LIMIT_MS }, async () => {
    for (let i = 0; i < 104; ++i) node.addConversation(`old${i}`, 0);
    const anna = await annaInGroup();
    const hasRows = count => anna.page.locator(`.rows > [aria-setsize="${count}"]`).first().waitFor();
    await hasRows(100);
    assert.equal(node.count("conv.list"), 2, "the newest, and the important ones");
    await anna.page.getByText("Loading older conversations").evaluate(end => end.scrollIntoView());
    await hasRows(105);
    await anna.leave();
  });

  it("makes a message's buttons and reactions usable with the keyboard", { timeout: LIMIT_MS }, async () => {
    const anna = await annaInGroup();
    const { page } = anna;
    await page.getByRole("region", { name: "Messages" }).focus();
    await page.keyboard.press("ArrowUp");
    await page.keyboard.press("ArrowUp");
    await page.keyboard.press("Enter");
    await page.getByRole("button", { name: "React" }).and(page.locator(":focus")).waitFor();
    assert.equal(await page.getByRole("button", { name: "Edit", exact: true }).count(), 0, "it is not hers");
    await page.keyboard.press("Enter");
    await page.keyboard.press("ArrowRight");
    await page.keyboard.press("Enter");
    const chip = page.getByRole("button", { name: "❤️ 1: anna" });
    await chip.waitFor();
    assert.equal(await chip.getAttribute("aria-pressed"), "true");
    // The message keeps the focus after it is rendered again.
    await page.locator('.message[data-seq="1"]:focus').waitFor();
    await chip.click();
    await chip.waitFor({ state: "detached" });
    await anna.leave();
  });

  it("edits the user's last message with ArrowUp in the empty composer", { timeout: LIMIT_MS }, async () => {
    const anna = await annaInGroup();
    const box = anna.page.getByRole("textbox", { name: "Message" });
    await box.press("ArrowUp");
    await anna.page.getByText("Editing").waitFor();
    assert.equal(await box.inputValue(), "At noon");
    await box.press("Escape");
    assert.equal(await box.inputValue(), "");
    await box.press("ArrowUp");
    await box.fill("At one");
    await box.press("Enter");
    await anna.sees("At one");
    await anna.page.getByText("(edited)").waitFor();
    assert.equal(await box.inputValue(), "");
    await anna.leave();
  });

  it("shows why an action failed", { timeout: LIMIT_MS }, async () => {
    reject("msg.react", "too_large", "This message has enough reactions.");
    const anna = await annaInGroup();
    await anna.react("When?", "Party");
    await anna.page.getByRole("alert").getByText("This message has enough reactions.").waitFor();
    reject("conv.update", "conflict", "no owner");
    await anna.openGroup();
    await anna.manageMember("anna", "Member");
    await anna.page.getByText("A group needs an owner").waitFor();
    assert.equal(await anna.member("anna").locator(".role").textContent(), "Owner");
    await anna.leave();
  });

  it("keeps a selected value until the node responds, despite other updates", { timeout: LIMIT_MS }, async () => {
    let held;
    node.intercept = (command, socket) =>
      command.op === "conv.update" &&
      ((held = () => {
        node.intercept = () => false;
        socket.send(JSON.stringify(command));
      }),
      true);
    const anna = await annaInGroup();
    await anna.openGroup("Settings");
    const box = anna.page.getByRole("checkbox");
    await box.click();
    node.tellEntry(group.say("ben", "Soon?"));
    await anna.sees("Soon?");
    assert.equal(await box.isChecked(), true);
    held();
    await anna.seesNotice("You changed the group: “Lunch”, public");
    assert.equal(await box.isChecked(), true);
    node.intercept = ({ op, rid, conv }, socket) =>
      op === "conv.update" && (socket.say({ re: rid, ok: { conv, changed: false } }), true);
    // The response is `changed: false`, as if another user had just made the same change.
    await box.click();
    node.tellEntry(group.update("ben", { open: false }));
    await anna.seesNotice("ben made the group private");
    node.tellEntry(group.update("ben", { open: true }));
    await anna.page.waitForFunction(() => document.getElementById("group-open").checked);
    reject("conv.update", "forbidden", "Not now.");
    await box.click();
    await anna.page.getByText("Not now.").waitFor();
    assert.equal(await box.isChecked(), true);
    await anna.leave();
  });

  it("continues in every tab when the user has logged in again in one of them", { timeout: LIMIT_MS }, async () => {
    const anna = await arriveAt(node, browser);
    await anna.connected();
    node.drop(4101);
    await anna.page.getByText("Your session has ended.").waitFor();
    const tab = await anna.context.newPage();
    await tab.route("http://caucus.test/**", route => route.fulfill({ body: "", contentType: "text/html" }));
    await tab.goto("http://caucus.test/other");
    await tab.evaluate(() =>
      localStorage.setItem(
        "caucus.session",
        JSON.stringify({ user: "anna", token: "newer", expires_ms: Date.now() + 1e9 }),
      ),
    );
    await anna.connected();
    assert.equal(node.heard.findLast(({ op }) => op === "hello").token, "newer");
    await anna.leave();
  });

  it("offers only the actions that the user's role allows", { timeout: LIMIT_MS }, async () => {
    group.users = new Map([
      ["anna", "member"],
      ["ben", "owner"],
    ]);
    const anna = await annaInGroup();
    await anna.openGroup();
    const dialog = anna.page.getByRole("dialog");
    await dialog.getByRole("button", { name: "Leave group" }).waitFor();
    assert.equal(await dialog.getByRole("tab").count(), 0);
    for (const label of ["Title", "Add people", "Public:", "Manage ben"])
      assert.equal(await dialog.getByLabel(label).filter({ visible: true }).count(), 0, label);
    node.tellEntry(group.giveRole("ben", ["anna"], "admin"));
    await dialog.getByLabel("Add people").waitFor();
    await anna.leave();
  });

  it("stays at the same message when earlier ones are edited", { timeout: LIMIT_MS }, async () => {
    for (let i = 0; i < 60; ++i) group.say("ben", `line ${i}`);
    group.row.read = group.log.length;
    const anna = await annaInGroup();
    await anna.sees("line 59");
    const line = anna.page.locator('.message[data-seq="40"]');
    await line.evaluate(node => node.scrollIntoView({ block: "start" }));
    const top = () => line.evaluate(node => node.getBoundingClientRect().top);
    const was = await top();
    node.tellEntry(group.edit("ben", 20, "a much longer line\n".repeat(5)));
    node.tellEntry(group.react("ben", 21, "👍"));
    await anna.page.getByText("(edited)").waitFor();
    assert.ok(Math.abs((await top()) - was) < 2);
    await anna.leave();
  });

  it("loads a rejected page of messages again, but not immediately", { timeout: LIMIT_MS }, async () => {
    let rejections = 2;
    node.intercept = ({ op, rid }, socket) =>
      op === "msg.history" &&
      rejections-- > 0 &&
      (socket.say({ re: rid, err: { code: "rate_limited", retry: true } }), true);
    const anna = await annaInGroup();
    await anna.seesExactly(["When?", "At noon"]);
    assert.equal(node.count("msg.history"), 3);
    await anna.leave();
  });

  it("offers to rejoin a public group that the user has left elsewhere", { timeout: LIMIT_MS }, async () => {
    const anna = await annaInGroup();
    node.tellEntry(group.update("ben", { open: true }));
    node.tellEntry(group.remove("anna", ["anna"]));
    await anna.page.getByText("You are no longer in “Lunch”.").waitFor();
    await anna.page.getByRole("button", { name: "Join", exact: true }).filter({ visible: true }).click();
    await anna.sees("At noon");
    await anna.seesNotice("You joined");
    await anna.leave();
  });
});
