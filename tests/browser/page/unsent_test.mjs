// Tests that typed text reaches only the chosen conversation, in the order written, and is kept if it cannot be sent.

import assert from "node:assert/strict";
import { it } from "node:test";

import { button, withClub } from "../support/club.mjs";
import { chooseFiles } from "../support/files.mjs";
import { Network } from "../support/network.mjs";
import { checkScreen } from "../support/screens.mjs";
import { waitUntilStored } from "../support/storage.mjs";

withClub("typed text", ["--directory", "all"], club => {
  const textsIn = async (user, conv) =>
    (await club.ask(user, "msg.history", { conv })).messages.flatMap(({ body }) => body?.text ?? []);

  async function annInGroup(title) {
    const conv = await club.group("ben", title, ["ann"]);
    await club.say("ben", conv, "Hello");
    const ann = await club.visit("ann", `#/c/${conv}`);
    const network = await Network.of(ann);
    await ann.sees("Hello");
    return { conv, ann, network, page: ann.page };
  }

  it("with a pasted file waits for its conversation, and is kept if that cannot be created", async () => {
    const { ann, page, network } = await annInGroup("Files");
    for (const name of ["Olga Berg", "Saved messages"]) {
      const isRefused = name === "Saved messages";
      const release = network.hold("conv.create");
      await page.keyboard.press("Control+k");
      await page.keyboard.type("Olga");
      if (isRefused) await page.keyboard.press("Escape").then(() => ann.choose(name));
      else await page.getByRole("option", { name }).click();
      await page.locator(".is-opening #composer").evaluate(input => {
        const clipboardData = new DataTransfer();
        clipboardData.items.add(new File(["1"], "plan.txt"));
        input.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true }));
      });
      await ann.write("The plan");
      await page.locator(".attachment").waitFor();
      release(isRefused);
      if (isRefused) await button(page, "Show").click();
      await page.locator(isRefused ? "dialog" : ".message:has(.tick.sent)", { hasText: "The plan" }).waitFor();
    }
    const { messages } = await club.ask("olga", "msg.history", { conv: "d:ann:olga" });
    assert.equal(messages[0].files[0].name, "plan.txt");
  });

  it("goes to the chosen conversation while that is still being created or joined", async () => {
    const { conv, ann, page, network } = await annInGroup("Team");
    const chess = await club.group("ben", "Chess", [], true);
    const switchTo = name => async () => {
      await page.keyboard.press("Control+k");
      await page.keyboard.type(name);
      await page.getByRole("option", { name }).click();
    };
    const viaCard = async () => {
      await page.locator(".author").click();
      await button(page.getByRole("dialog"), "Message").click();
    };
    for (const [target, op, open] of [
      ["d:ann:zola", "conv.create", switchTo("Zola")],
      [chess, "conv.join", switchTo("Chess")],
      ["d:ann:ben", "conv.create", viaCard],
      ["d:ann:ann", "conv.create", () => ann.choose("Saved messages")],
    ]) {
      await ann.open("Team");
      const release = network.hold(op);
      await open();
      await page.keyboard.type("one\ntw");
      if (target === chess) await checkScreen(page, "opening");
      for (const name of ["New poll", "Attach files"]) assert.equal(await button(page, name).isVisible(), false);
      release();
      await page.keyboard.type("o\n");
      await ann.seesExactly(["one", "two"]);
      await button(page, "New poll").waitFor();
      assert.deepEqual([await textsIn("ann", target), await textsIn("ann", conv)], [["one", "two"], ["Hello"]]);
    }
  });

  it("reaches a conversation that was chosen offline", async () => {
    const conv = await club.group("ben", "Train", []);
    await club.say("ben", conv, "Hello");
    const ben = await club.visit("ben", `#/c/${conv}`);
    const network = await Network.of(ben);
    await ben.sees("Hello");
    await network.cut();
    await ben.page.locator(".shell.offline").waitFor();
    await ben.choose("Saved messages");
    await ben.write("From the tunnel");
    await network.restore();
    await ben.seesExactly(["From the tunnel"]);
    assert.deepEqual(await textsIn("ben", "d:ben:ben"), ["From the tunnel"]);
  });

  it("keeps its order offline, with a file, an edit and a reload", async () => {
    const { ann, page, network } = await annInGroup("Trip");
    await network.cut();
    await ann.write("one");
    await chooseFiles(page, [{ name: "plan.txt", mimeType: "text/plain", buffer: Buffer.from("plan") }]);
    await ann.write("two");
    await ann.write("three");
    await button(ann.message("one"), "Edit").click();
    await ann.write("ONE");
    await ann.react("Hello", "Heart");
    await checkScreen(page, "pending");
    await waitUntilStored(page, "draftKey");
    await page.reload();
    await network.restore();
    await ann.seesExactly(["Hello", "ONE", "two", "three"]);
  });

  it("is shown as not sent if the user was removed from the group", async () => {
    const { conv, ann, page, network } = await annInGroup("Board");
    await network.cut();
    await ann.write("A long message");
    await ann.begin("A draft");
    await club.ask("ben", "conv.remove", { conv, members: ["ann"] });
    await network.restore();
    await page.getByText("2 messages were not sent.").waitFor();
    await page.reload();
    await button(page, "Show").click();
    await button(page, "Discard").nth(1).waitFor();
    assert.deepEqual(await page.locator("dialog blockquote").allTextContents(), ["A long message", "A draft"]);
    await page.getByText("you are not a member").first().waitFor();
    await checkScreen(page, "not_sent");
    await button(page, "Discard").first().click();
    await button(page, "Discard").click();
    await page
      .getByText(/not sent/i)
      .first()
      .waitFor({ state: "detached" });
  });
});
