// Tests group moderation, and that the web client hides actions for which the user lacks permission.

import assert from "node:assert/strict";
import { it } from "node:test";

import { addKey, backEnd } from "../../process/lib/back_end.mjs";
import { WebhookReceiver } from "../../process/lib/webhook.mjs";
import { GroupScene } from "../support/group_scene.mjs";
import { checkScreen } from "../support/screens.mjs";
import { LIMIT_MS, withNode } from "../support/with_node.mjs";

const buttonsIn = part =>
  part.locator("button:visible").evaluateAll(buttons => buttons.map(button => button.ariaLabel ?? button.textContent));

withNode(
  "moderation",
  scene => {
    it("an owner times out a member and changes the rules, and a member sees why she cannot write", {
      timeout: LIMIT_MS,
    }, async () => {
      const club = await GroupScene.found(scene);
      const seq = await club.say("clara", "Old news");
      const anna = await club.arrive();
      const { page, name: user } = anna;
      await anna.openGroup();
      await anna.manageMember("Ben Okafor", "Time out for 1 hour");
      await page.getByText("You timed out Ben Okafor until").waitFor();
      await assert.rejects(club.say("ben", "Hello?"), { code: "forbidden", reason: "muted" });
      await page.getByRole("tab", { name: "Settings" }).click();
      await page.getByLabel("New members see").selectOption("Only new messages");
      await page.getByLabel("Who can post").selectOption("Only admins");
      await page.getByText("You changed the settings: only admins can post").waitFor();
      await page.getByRole("button", { name: "Leave group" }).focus();
      await checkScreen(page, "moderation");
      await anna.closeGroup();

      await club.ask("anna", "conv.update", { members: [scene.name("clara")], role: "owner" });
      await club.ask("anna", "conv.leave");
      await page.getByText("You are not in this conversation").waitFor();
      await club.ask("clara", "conv.add", { members: [user] });
      await club.say("clara", "As I said", { reply_to: seq });
      for (const text of ["Only admins can post here.", "before you joined", "Not available"])
        await page.getByText(text).waitFor();
      assert.equal(await page.locator("#composer").isVisible(), false);

      await club.ask("clara", "conv.mute", { user, until: Date.now() + LIMIT_MS });
      await club.ask("clara", "conv.update", { read_only: "off" });
      await page.getByText("You are timed out until").waitFor();
      await checkScreen(page, "muted");
      await club.ask("clara", "conv.mute", { user, until: Date.now() + 1000 });
      await page.locator("#composer").waitFor();
      await anna.act("As I said", "More");
      await page.getByRole("menuitem", { name: "Open thread" }).click();
      await page.locator(".thread").getByText("As I said").waitFor();
      await page.locator("#thread-composer").fill("I missed that");
      await page.keyboard.press("Enter");
      await club.clients.clara.event("her reply", event => event.from === user && event.thread === seq);
      await club.close();
    });

    it("an admin removes an author who has left, and a removed member reads why she cannot join", {
      timeout: LIMIT_MS,
    }, async () => {
      const club = await GroupScene.found(scene);
      await club.ask("anna", "conv.update", { open: true });
      await club.say("ben", "Buy now");
      await club.ask("ben", "conv.leave");
      const anna = await club.arrive();
      const { page } = anna;
      await anna.act("Buy now", "More");
      await page.getByRole("menuitem", { name: "Remove from group" }).click();
      await page.getByRole("button", { name: "Remove", exact: true }).click();
      await page.getByText("Removed from this group.").waitFor();
      await assert.rejects(club.ask("ben", "conv.join"), /removed/);

      await club.ask("anna", "conv.update", { members: [scene.name("clara")], role: "owner" });
      await club.ask("clara", "conv.remove", { members: [anna.name] });
      await page.getByText("To join it again, ask to be added.").waitFor();
      await page.reload(); // the page no longer knows of the ban
      await page.getByRole("button", { name: "Join", exact: true }).click();
      await page.getByText("Only an admin can add you to this group").waitFor();
      await club.close();
    });

    it("blocking a user collapses their messages from an incoming webhook", { timeout: LIMIT_MS }, async () => {
      const club = await GroupScene.found(scene);
      await club.ask("anna", "conv.update", { members: [scene.name("ben")], role: "admin" });
      const { path } = await club.ask("ben", "hook.create", { name: "News" });
      await fetch(new URL(path, scene.node.url), { method: "POST", body: '{"text":"Me again"}' });
      const anna = await club.arrive();
      await anna.sees("Me again");
      await club.clients.anna.ask("block.add", { user: scene.name("ben") });
      await anna.page.locator(".folded").waitFor();
      await club.close();
    });

    it("a restricted user sees no forbidden button, and reads why a moderation webhook rejected a message", {
      timeout: LIMIT_MS,
    }, async t => {
      const { node } = scene;
      const shop = backEnd(node, await addKey(node, "shop"));
      const club = await GroupScene.found(scene);
      await club.say("anna", "I promise");
      const anna = await club.arrive();
      const { page } = anna;
      await anna.sees("I promise");
      await shop("PUT", `users/${anna.name}`, { restricted: true });
      await page.getByRole("button", { name: "Attach files" }).waitFor({ state: "hidden" });
      await anna.message("I promise").hover();
      assert.deepEqual(await buttonsIn(page.locator(".message-actions")), ["Reply", "Reply in thread", "More"]);
      await page.getByTitle("Account and status").click();
      assert.doesNotMatch(String(await buttonsIn(page)), /New conversation|contact|Invite/i);
      await page.getByRole("menuitem", { name: "Settings" }).click();
      await page.getByLabel("Sound").waitFor();
      assert.doesNotMatch(String(await buttonsIn(page)), /Your profile|Delete account/);
      await page.goBack();
      await anna.openGroup();
      assert.doesNotMatch(String(await buttonsIn(page)), /Leave|Add|Invite|photo/);
      await page.getByRole("tab", { name: "Settings" }).click();
      assert.doesNotMatch(String(await buttonsIn(page)), /Leave|Add|Invite|photo/);
      await anna.closeGroup();

      const checker = await WebhookReceiver.start();
      t.after(() => checker.stop());
      checker.decide = () => ({ action: "refuse", reason: "No phone numbers." });
      checker.secret = (
        await shop("PUT", "webhooks/rules", { url: checker.url, check: { timeout_ms: 5000 } })
      ).webhooks[0].secret;
      await shop("PUT", `conversations/${club.conv}`, { check: "rules" });
      await anna.write("Call 555 0100");
      await page.getByText("Not sent. No phone numbers.").waitFor();

      await shop("PUT", `users/${anna.name}`, { rights: { start: true } });
      await page.getByRole("button", { name: "New conversation" }).click();
      await page.getByLabel("Make it a group").check();
      assert(await page.locator("#new-open").isHidden());
      await shop("PUT", `users/${anna.name}`, { rights: { start: true, send: false } });
      await page.getByLabel("Make it a group").waitFor({ state: "hidden" });
      for (const name of ["ben", "clara"]) {
        await page.locator("#people").fill(scene.name(name));
        await page.locator("#people").press("Enter");
      }
      await page.getByText("You cannot create groups.").waitFor();
      assert(await page.locator("#new-dialog .primary").isDisabled());
      await club.close();
    });
  },
  ["--webhook-private"],
);
