// Tests the dialogs that take access away from a thief: "Change password", and "Revoke" for an API key.

import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";

import { emailInfo } from "../../../clients/javascript/caucus.js";
import { enroll } from "../../process/lib/authenticator.mjs";
import { addKey, backEnd } from "../../process/lib/back_end.mjs";
import { Node } from "../../process/lib/node.mjs";
import { SmtpServer } from "../../process/lib/smtp.mjs";
import { checkScreen } from "../support/screens.mjs";
import { launchBrowser, PASSWORD, User } from "../support/user.mjs";
import { LIMIT_MS, storeSessionOnce } from "../support/with_node.mjs";

const limit = { timeout: LIMIT_MS };

describe("recovering from a theft", () => {
  let smtp, node, browser, olga;
  const press = ({ page }, name) => page.getByRole("button", { name, exact: true }).click();

  before(async () => {
    smtp = await SmtpServer.start();
    node = await Node.start(smtp.nodeOptions);
    browser = await launchBrowser();
    olga = await User.arrive(browser, await node.setupLink(), "olga");
    await olga.createAccount("Olga");
  });
  after(async () => {
    await browser?.close();
    await Promise.all([node?.remove(), smtp?.remove()]);
  });

  it("a password change shows the address and 2FA, and keeps only what the user confirms", limit, async () => {
    const address = "someone@example.com";
    await node.post("/api/v1/register", { user: "ann", password: PASSWORD });
    const { recovery_codes, secret: _, ...session } = await enroll(node, { user: "ann", password: PASSWORD });
    const ask = backEnd(node, session.token);
    await ask("POST", "email", { address });
    await ask("POST", "email/confirm", { address, code: (await smtp.take(address)).fields.email_code });
    const ann = await User.arrive(browser, node.url, "ann", {
      before: page => page.addInitScript(storeSessionOnce, session),
    });
    await ann.connected();
    const dialog = ann.page.getByRole("dialog");
    for (const [answer, password, wanted, expected] of [
      ["Yes, keep it", PASSWORD, "battery staple 8", address],
      ["No, remove it", "battery staple 8", "battery staple 9", undefined],
    ]) {
      await ann.chooseSetting("Change password");
      await dialog.getByText(address).waitFor();
      await dialog.getByText("Two-factor authentication is on.").waitFor();
      assert.equal(await dialog.getByRole("radio", { checked: true }).count(), 0);
      if (expected) await checkScreen(ann.page, "password_with_address");
      await dialog.getByLabel("Current password").fill(password);
      await dialog.getByLabel("New password").fill(wanted);
      await dialog.getByLabel(answer).check();
      await dialog.getByLabel("Code from your current app").fill(recovery_codes.pop());
      await ann.page.keyboard.press("Enter");
      await dialog.waitFor({ state: "detached" });
      const { token } = await ann.page.evaluate(() => JSON.parse(localStorage.getItem("caucus.session")));
      assert.equal((await emailInfo(node.http, { token })).email, expected);
    }
    await ann.leave();
  });

  it("“Revoke” counts what it would remove, and by default removes only the key", limit, async () => {
    const importer = backEnd(node, await addKey(node, "importer"));
    for (let i = 0; i < 235; ++i)
      await importer("PUT", `users/u${i}`, { origin: `slack:${i}`, email: `u${i}@example.com` });
    await olga.page.goto(`${node.url}admin#keys`);
    await press(olga, "Revoke");
    await olga.page.getByRole("dialog").getByText("Email addresses to remove: 235").waitFor();
    await checkScreen(olga.page, "admin_revoke_key");
    await olga.page.keyboard.press("Enter");
    await olga.page.getByText("No API keys yet.").waitFor();
    assert.equal((await backEnd(node, await addKey(node, "shop"))("GET", "users/u234")).email, "u234@example.com");
  });
});
