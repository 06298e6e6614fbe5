// Tests the 2FA screens. The tests share one node and depend on each other, because opening a
// browser page costs more than a test.

import assert from "node:assert/strict";
import { it } from "node:test";

import { login } from "../../../clients/javascript/caucus.js";
import { codeOf, wrongCodeOf } from "../../process/lib/authenticator.mjs";
import { backEnd } from "../../process/lib/back_end.mjs";
import { PASSWORD, User } from "../support/user.mjs";
import { checkScreen } from "../support/screens.mjs";
import { LIMIT_MS, withNode } from "../support/with_node.mjs";

const limit = { timeout: LIMIT_MS };

withNode("two-factor authentication", scene => {
  let base, olga, zoe, operate;
  const dialogOf = ({ page }) => page.getByRole("dialog");
  const press = (user, name) => dialogOf(user).getByRole("button", { name, exact: true }).click();

  async function enter(user, label, text) {
    await dialogOf(user).getByLabel(label).fill(text);
    await user.page.keyboard.press("Enter");
  }

  async function scan(user) {
    await dialogOf(user).locator(".qr-code path").waitFor();
    user.secret = (await dialogOf(user).locator("code").textContent()).replaceAll(" ", "");
  }

  async function saveCodes(user) {
    user.codes = (await dialogOf(user).locator("pre").textContent()).split("\n");
    assert.equal(user.codes.length, 10);
    await press(user, "I have saved them");
  }

  it("is turned on in the settings, and this page stays logged in", limit, async () => {
    base = scene.node.url.slice(0, -1);
    olga = await User.arrive(scene.browser, await scene.node.setupLink(), "olga");
    await olga.createAccount("Olga");
    await olga.chooseSetting("Two-factor authentication");
    await scan(olga);
    await dialogOf(olga).getByLabel("Your password").fill(PASSWORD);
    await enter(olga, "Verification code", wrongCodeOf(olga.secret));
    await olga.page.getByText("Check that your phone's clock").waitFor();
    await checkScreen(olga.page, "second_factor_setup");
    await enter(olga, "Verification code", codeOf(olga.secret));
    await dialogOf(olga).locator("pre").waitFor();
    await checkScreen(olga.page, "recovery_codes");
    await saveCodes(olga);
    await olga.page.reload();
    await olga.connected();
  });

  it("renews the recovery codes", limit, async () => {
    await olga.chooseSetting("Two-factor authentication");
    await olga.page.getByText("Recovery codes left: 10").waitFor();
    await checkScreen(olga.page, "second_factor");
    await press(olga, "New recovery codes");
    await dialogOf(olga).getByLabel("Your password").fill(PASSWORD);
    await enter(olga, "Code from your current app", olga.codes[0]);
    await saveCodes(olga);
    const { token } = await login(base, { user: "olga", password: PASSWORD, otp: olga.codes[0] });
    operate = backEnd({ http: base }, token);
  });

  it("is set up after a registration where it is required", limit, async () => {
    await operate("PUT", "admin/settings/second-factor", { value: "all" });
    zoe = await User.arrive(scene.browser, base, "zoe");
    await zoe.page.getByRole("tab", { name: "Register" }).click();
    await zoe.knock(PASSWORD);
    await scan(zoe);
    await enter(zoe, "Verification code", codeOf(zoe.secret));
    await saveCodes(zoe);
    await zoe.connected();
  });

  it("is asked for at a login, and with a reset link", limit, async () => {
    await zoe.choose("Log out");
    await zoe.knock(PASSWORD);
    await enter(zoe, "Code from your authenticator app", wrongCodeOf(zoe.secret));
    await zoe.page.getByText("This code is incorrect or was already used.").waitFor();
    await checkScreen(zoe.page, "login_code");
    await enter(zoe, "Code from your authenticator app", codeOf(zoe.secret, 1));
    await zoe.connected();
    await zoe.choose("Log out");
    await zoe.page.getByText("Welcome back").waitFor();
    const { code } = await operate("POST", "admin/users/zoe/reset");
    await zoe.page.goto(`${base}/#reset=${code}`);
    await zoe.page.getByLabel("New password").fill("another one");
    await zoe.page.keyboard.press("Enter");
    await enter(zoe, "Code from your authenticator app", zoe.codes[0]);
    await zoe.page.getByText("Recovery codes left: 9").waitFor();
    await press(zoe, "OK");
    await zoe.connected();
  });

  it("is reset by an operator, and turned off by its owner", limit, async () => {
    await operate("PUT", "admin/settings/second-factor", { value: "optional" });
    await olga.page.goto(`${base}/admin`);
    const badge = olga.page.locator('li[data-user="zoe"]').getByText("2FA");
    await badge.waitFor();
    await olga.page.locator('li[data-user="zoe"]').getByRole("button").click();
    await olga.page.getByRole("menuitem", { name: "Reset 2FA" }).click();
    await olga.confirm("Reset 2FA");
    await badge.waitFor({ state: "detached" });
    await zoe.page.getByText("Your session has ended.").waitFor();
    await zoe.logIn("another one");
    await olga.page.goto(base);
    await olga.chooseSetting("Two-factor authentication");
    await press(olga, "Turn off");
    await dialogOf(olga).getByLabel("Your password").fill(PASSWORD);
    await enter(olga, "Code from your current app", codeOf(olga.secret, 1));
    await olga.page.getByText("Two-factor authentication is off.").waitFor();
    assert.equal((await operate("GET", "second-factor")).enabled, false);
    await scene.leave(olga, zoe);
  });
});
