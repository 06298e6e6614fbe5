// Runs each action that writes while offline, rejected, slow and repeated, and after someone else has acted first. The
// screen must show it as done, pending or failed, and the server must agree.

import assert from "node:assert/strict";
import { it } from "node:test";

import { until } from "../../process/lib/wait.mjs";
import { button, withClub } from "../support/club.mjs";
import { Network } from "../support/network.mjs";

const TEXT = "At noon";
const deleteMessage = ({ ask, seq }) => ask("msg.delete", { seq });
const demote = ({ ask }) => ask("conv.update", { members: ["ann"], role: "member" });
const kick = ({ ask }) => ask("conv.remove", { members: ["ann"] });
const pick = async (page, opener, name) => {
  await opener.click();
  await page.getByRole("menu").getByText(name, { exact: true }).click();
};
const findMessage = async ({ ask, seq }) => (await ask("msg.get", { seqs: [seq] })).messages[0];
const ownRow = ({ club, conv }) => club.ask("ann", "conv.info", { conv });
const findMember = async ({ ask }, name) => (await ask("conv.members")).members.find(({ user }) => user === name);

/**
 * `run` performs the action, and `again` repeats its last click. `isSaved` asks the server. A queued action survives an
 * outage, and any other is refused. `spoil` is what another user does first. `checkUnsaved` checks a failed control.
 */
const ACTIONS = {
  send: {
    op: "msg.send",
    isQueued: true,
    run: ({ ann }) => ann.write("New"),
    again: ({ page }) => page.keyboard.press("Enter"),
    isSaved: async ({ ask }) => (await ask("msg.history")).messages.some(({ body }) => body?.text === "New"),
    spoil: ({ ask }) => ask("conv.update", { read_only: "all" }),
    checkUnsaved: ({ ann }) => ann.message("New").locator(".failure").waitFor(),
  },
  edit: {
    op: "msg.edit",
    isQueued: true,
    run: ({ ann }) => ann.edit(TEXT, "At one"),
    again: ({ page }) => page.keyboard.press("Enter"),
    isSaved: async scene => (await findMessage(scene)).body?.text === "At one",
    spoil: deleteMessage,
    checkUnsaved: ({ page }) => page.waitForFunction(() => document.getElementById("composer").value === "At one"),
  },
  delete: {
    op: "msg.delete",
    isQueued: true,
    run: ({ ann }) => ann.delete(TEXT),
    isSaved: async scene => (await findMessage(scene)).deleted !== undefined,
    spoil: kick,
  },
  react: {
    op: "msg.react",
    isQueued: true,
    run: ({ ann }) => ann.react(TEXT, "Heart"),
    isSaved: async scene => "❤️" in ((await findMessage(scene)).reactions ?? {}),
    spoil: deleteMessage,
  },
  pin: {
    op: "msg.pin",
    isQueued: true,
    run: ({ ann }) => ann.act(TEXT, "Pin"),
    isSaved: async ({ ask }) => (await ask("conv.pins")).messages.length > 0,
    spoil: demote,
  },
  "add to favourites": {
    op: "conv.move",
    run: async ({ ann, page, title }) => {
      await ann.row(title).hover();
      await pick(page, button(page.locator(".conversation", { hasText: title }), "Options"), "Add to favourites");
    },
    isSaved: async scene => (await ownRow(scene)).folder === "favourites",
    spoil: kick,
  },
  "set the topic": {
    op: "conv.update",
    open: ({ ann }) => ann.openGroup("Settings"),
    run: async ({ page }) => {
      await page.getByLabel("Topic", { exact: true }).fill("Food");
      await button(page, "Save topic").click();
    },
    isSaved: async ({ ask }) => (await ask("conv.info")).topic === "Food",
    spoil: demote,
  },
  "make public": {
    op: "conv.update",
    open: ({ ann }) => ann.openGroup("Settings"),
    run: ({ page }) => page.locator("#group-open").click(),
    again: () => {}, // a second click means the opposite
    isSaved: async ({ ask }) => (await ask("conv.info")).open === true,
    spoil: demote,
    checkUnsaved: ({ page }) => page.locator("#group-open:not(:checked)").waitFor({ state: "attached" }),
  },
  "choose who can post": {
    op: "conv.update",
    open: ({ ann }) => ann.openGroup("Settings"),
    run: ({ page }) => page.getByLabel("Who can post").selectOption("Only admins"),
    isSaved: async ({ ask }) => (await ask("conv.info")).read_only === "members",
    spoil: demote,
    checkUnsaved: ({ page }) =>
      page.waitForFunction(() => document.querySelector(".group-policy select").value === "off"),
  },
  "add a member": {
    op: "conv.add",
    open: ({ ann }) => ann.openGroup(),
    run: async ({ page }) => {
      await page.locator("#add-people").fill("olga");
      await button(page, "Add").click();
    },
    again: ({ page }) => button(page, "Add").click(),
    isSaved: async scene => (await findMember(scene, "olga")) !== undefined,
    spoil: demote,
  },
};

const seesError = ({ page }, text) =>
  page.locator(".toast.shown, .problem, .failure").filter({ hasText: text }).first().waitFor({ state: "attached" });
const isSent = ({ network }, { op }) => network.sent.some(command => command.op === op);

async function checkFailed(scene, action, text) {
  await seesError(scene, text);
  await action.checkUnsaved?.(scene);
  await scene.network.restore();
  assert.equal(await action.isSaved(scene), false);
}

const CONDITIONS = {
  async offline(scene, action) {
    const { page, network } = scene;
    await network.cut();
    await action.run(scene);
    if (!action.isQueued) return checkFailed(scene, action, "The server cannot be reached.");
    await page.locator(".delayed").waitFor();
    if (action === ACTIONS.delete) await page.reload(); // all changes to messages share one stored queue
    await network.restore();
    await until("the queued action", () => action.isSaved(scene));
    await page.locator(".delayed").waitFor({ state: "detached" });
  },
  async rejected(scene, action) {
    scene.network.reject(action.op);
    await action.run(scene);
    await checkFailed(scene, action, "You don't have permission");
  },
  async "slow and repeated"(scene, action) {
    const release = scene.network.hold(action.op);
    await action.run(scene);
    await (action.again ?? action.run)(scene);
    await until("the command", () => isSent(scene, action));
    release();
    await until("the action", () => action.isSaved(scene));
    assert.equal(scene.network.sent.filter(({ op }) => op === action.op).length, 1);
  },
  async stale(scene, action) {
    const release = scene.network.hold(action.op);
    await action.run(scene);
    await until("the command", () => isSent(scene, action));
    await action.spoil(scene);
    release();
    await seesError(scene, /\S/);
    await action.checkUnsaved?.(scene);
  },
};

withClub("actions that write", [], club => {
  let count = 0;
  let ann;
  let network;

  /** Opens a new group in which Ann is an admin, and has written TEXT. */
  async function openGroup() {
    const { page } = ann;
    const title = `Lunch ${++count}.`;
    const conv = await club.group("ben", title, ["ann"]);
    const ask = (op, fields) => club.ask("ben", op, { conv, ...fields });
    await ask("conv.update", { members: ["ann"], role: "admin" });
    const seq = await club.say("ann", conv, TEXT);
    await page.evaluate(() => {
      for (const dialog of document.querySelectorAll("dialog")) dialog.close();
      document.querySelector(".toast").replaceChildren();
    });
    await ann.open(title);
    await ann.sees(TEXT);
    network.sent = [];
    return { club, ann, page, network, title, conv, seq, ask };
  }

  // The fixture closes its pages after each test, and a page for each action would take too long.
  for (const [condition, check] of Object.entries(CONDITIONS))
    it(condition, async () => {
      ann = await club.visit("ann");
      network = await Network.of(ann);
      for (const [name, action] of Object.entries(ACTIONS))
        try {
          const scene = await openGroup();
          await action.open?.(scene);
          await check(scene, action);
        } catch (cause) {
          throw new Error(`${name}: ${cause.message}`, { cause });
        }
    });
});
