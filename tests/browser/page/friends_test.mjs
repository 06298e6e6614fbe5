// Mentions and contacts, in Chromium with a real node.

import assert from "node:assert/strict";
import { it } from "node:test";

import { LIMIT_MS, withNode } from "../support/with_node.mjs";

withNode("users who know each other", scene => {
  it("can mention each other, and users who were offline see it", { timeout: LIMIT_MS }, async () => {
    const [anna, ben, clara] = await scene.users("anna", "ben", "clara");
    await anna.startConversation([ben.name, clara.name], "Lunch");
    await ben.open("Lunch");
    await clara.page.goto("about:blank");
    await ben.begin(`Ask @${clara.name.slice(0, 2)}`);
    await ben.page.getByRole("option", { name: clara.name }).waitFor();
    await ben.page.keyboard.press("Tab");
    await ben.page.keyboard.type("please");
    await ben.page.keyboard.press("Enter");
    const text = `Ask @${clara.name} please`;
    await anna.sees(text);
    assert.equal(await anna.message(text).locator(".mention").textContent(), `@${clara.name}`);
    await anna.write("I do");
    await ben.sees("I do");
    await clara.page.goto(scene.node.url);
    await clara.connected();
    const mark = user => user.row("Lunch").getByRole("img", { name: "You are mentioned" });
    // The mention badge must appear even though a newer message follows the mention.
    await mark(clara).waitFor();
    assert.equal(await mark(anna).count(), 0);
    await clara.open("Lunch");
    await clara.page.locator(".mention.mine").waitFor();
    await mark(clara).waitFor({ state: "detached" });
    await clara.page.reload();
    await clara.connected();
    await clara.page.locator(".mention.mine").waitFor();
    assert.equal(await mark(clara).count(), 0);
    await scene.leave(anna, ben, clara);
  });

  it("can add contacts and see their status, without approval", { timeout: LIMIT_MS }, async () => {
    const [anna, ben] = await scene.users("anna", "ben");
    await anna.page.getByRole("button", { name: "Contacts", exact: true }).click();
    const row = anna.page.locator(`.contacts-dialog [data-user="${ben.name}"]`);
    const field = anna.page.getByLabel("Add a contact");
    await field.fill("nobody.at.all");
    await field.press("Enter");
    await anna.page.getByText("There is no user named nobody.at.all.").waitFor();
    await field.fill(ben.name);
    await field.press("Enter");
    await row.getByText("Online").waitFor();
    await ben.chooseStatus("Away");
    await row.getByText("Away").waitFor();
    await ben.page.goto("about:blank");
    await row.getByText("Last seen").waitFor();
    await anna.page.reload();
    await anna.connected();
    await ben.page.goto(scene.node.url);
    await ben.connected();
    await anna.page.getByRole("button", { name: "Contacts", exact: true }).click();
    await row.getByText("Away").waitFor(); // the node keeps the chosen status
    await row.getByRole("button", { name: ben.name }).first().click();
    await anna.write("Found you");
    await ben.open(anna.name);
    await ben.sees("Found you");
    await anna.page.getByRole("button", { name: "Add to contacts" }).click();
    await anna.page
      .locator('[aria-pressed="false"]')
      .and(anna.page.getByRole("button", { name: "Add to contacts" }))
      .waitFor();
    await anna.page.getByRole("button", { name: "Contacts", exact: true }).click();
    await anna.page.locator(".contacts-dialog").getByText("No contacts yet.").waitFor();
    assert.equal(await row.count(), 0);
    await scene.leave(anna, ben);
  });
});
