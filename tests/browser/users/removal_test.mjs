// Tests account deletion in the web client, both by the account's owner and by an admin in /admin.

import assert from "node:assert/strict";
import { it } from "node:test";

import { register } from "../../../clients/javascript/caucus.js";
import { PASSWORD, User } from "../support/user.mjs";
import { checkScreen } from "../support/screens.mjs";
import { LIMIT_MS, withNode } from "../support/with_node.mjs";

const limit = { timeout: LIMIT_MS };

async function confirmRemoval({ page }, way, user) {
  await page.getByRole("radio", { name: way }).check();
  await page.getByLabel("to confirm").fill(user);
  await page.keyboard.press("Enter");
}

withNode("account deletion", scene => {
  let olga;

  it("deletes one's own account, and others see a former member", limit, async () => {
    olga = await User.arrive(scene.browser, await scene.node.setupLink(), "olga");
    await olga.createAccount("Olga");
    const ben = await User.arrive(scene.browser, scene.node.url, "ben");
    await ben.register();
    await ben.startConversation(["olga"]);
    await ben.write("Goodbye");
    await olga.open("ben");
    await ben.chooseSetting("Delete account");
    await ben.page.getByLabel("Your password").fill("a wrong guess");
    await confirmRemoval(ben, "Keep the messages", "olga");
    await ben.page.getByRole("alert").getByText("Type ben").waitFor();
    await confirmRemoval(ben, "Keep the messages", "ben");
    await ben.page.getByRole("alert").getByText("Incorrect password").waitFor();
    await checkScreen(ben.page, "delete_account");
    await ben.page.getByLabel("Your password").fill(PASSWORD);
    await confirmRemoval(ben, "Keep the messages", "ben");
    await ben.page.getByText("your messages were kept").waitFor();
    await ben.page.getByRole("button", { name: "OK", exact: true }).click();
    await ben.page.getByLabel("Password", { exact: true }).waitFor();
    await olga.page.getByText("This account no longer exists.").waitFor();
    await olga.sees("Goodbye");
    assert.match(await olga.page.title(), /Former member/);
    await checkScreen(olga.page, "former_member");
  });

  it("shows an admin the progress and the end", limit, async () => {
    const { page } = olga;
    const rowOf = user => page.locator(`li[data-user="${user}"]`);
    await register(scene.node.url.slice(0, -1), { user: "mia", password: PASSWORD });
    await olga.choose("Administration");
    await rowOf("mia").getByRole("button").click();
    await page.getByRole("menuitem", { name: "Remove", exact: true }).click();
    // On a busy machine the progress text may disappear before the test polls, so a
    // MutationObserver records it.
    await page.evaluate(() =>
      new MutationObserver(() => {
        window.sawProgress ||= /Removing: \d+%/.test(document.body.textContent);
      }).observe(document.body, { childList: true, subtree: true }),
    );
    await confirmRemoval(olga, "Erase the messages", "mia");
    await page.waitForFunction(() => window.sawProgress);
    await rowOf("ben").getByRole("button", { name: "Erase the messages" }).click();
    await olga.confirm("Erase");
    for (const user of ["mia", "ben"]) await rowOf(user).getByText("messages erased").waitFor();
    assert.equal(await rowOf("mia").locator("strong").textContent(), "Former member");
    await checkScreen(page, "admin_removed");
  });
});
