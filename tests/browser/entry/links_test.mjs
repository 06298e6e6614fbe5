// Tests the screens for setup links, invite links and password reset links. The tests share one
// node and depend on each other, because opening a browser page costs more than a test.

import assert from "node:assert/strict";
import { it } from "node:test";

import { inviteInfo, login, resetPassword } from "../../../clients/javascript/caucus.js";
import { until } from "../../process/lib/wait.mjs";
import { command } from "../support/over_http.mjs";
import { PASSWORD, User } from "../support/user.mjs";
import { checkScreen } from "../support/screens.mjs";
import { LIMIT_MS, withNode } from "../support/with_node.mjs";

const limit = { timeout: LIMIT_MS };

withNode("setup, invite and reset links", scene => {
  let base, operator, olga, zoe, expiring, used;
  const ask = (op, fields) => command(base, operator, op, fields);
  const press = ({ page }, name) => page.getByRole("button", { name, exact: true }).click();
  const isIn = ({ page }, hasText) => page.locator(".chat-title", { hasText }).waitFor();

  async function open({ page }, hash, heading) {
    await page.goto(`${base}/${hash}`);
    await page.getByRole("heading", { name: heading }).waitFor();
  }

  async function inviteTo(title, fields) {
    const { conv } = await ask("conv.create", { kind: "group", title, members: [] });
    return ask("invite.create", { conv, ...fields });
  }

  it("the setup link creates an operator, once", limit, async () => {
    base = scene.node.url.slice(0, -1);
    const link = await scene.node.setupLink();
    olga = await User.arrive(scene.browser, base, "olga.berg");
    await olga.page.getByText("Open the setup link").waitFor();
    await olga.page.goto(link);
    await olga.page.getByRole("heading", { name: "Set up your server" }).waitFor();
    await checkScreen(olga.page, "setup");
    assert.equal(await olga.page.getByLabel("Turn on link previews").isChecked(), false);
    await olga.page.getByLabel("Turn on link previews").check();
    await olga.createAccount("Olga Berg");
    await scene.node.prints(/msg=setting name=link-previews value="people"/);
    assert.equal(olga.page.url(), scene.node.url);
    operator = await login(base, { user: olga.name, password: PASSWORD });
    expiring = await ask("invite.create", { expires_s: 1 });
    const row = await ask("user.info", { user: olga.name });
    assert.deepEqual([row.name, row.operator], ["Olga Berg", true]);
    zoe = await User.arrive(scene.browser, link, "zoe");
    await zoe.page.getByText("This server is already set up").waitFor();
    await press(zoe, "Continue");
    await zoe.page.getByText("Forgot your password?").click();
    await zoe.page.getByText("Ask an admin of this server").waitFor();
    await checkScreen(zoe.page, "login");
  });

  it("a user can log in with the display name from which the username was suggested", limit, async () => {
    const phone = await User.arrive(scene.browser, base, "Olga Berg");
    await phone.logIn();
    await phone.page.locator(".me-name", { hasText: "Olga Berg" }).waitFor();
    await phone.leave();
  });

  it("an invite link registers a user, but never under a taken name", limit, async () => {
    used = await inviteTo("Chess", { max_uses: 1 });
    await open(zoe, `#i=${used.code}`, "Join Chess");
    const { page } = zoe;
    await page.getByText("Olga Berg (olga.berg) invites you").waitFor();
    await page.getByLabel("Your name").fill("Ólga Berg");
    await page.getByLabel("Password", { exact: true }).fill(PASSWORD);
    await press(zoe, "Create account and join");
    await page.getByText("This username is taken.").waitFor();
    await checkScreen(page, "invite");
    await page.getByLabel("Username").fill("zoe");
    await zoe.createAccount("Zoë Lind");
    await isIn(zoe, "Chess");
    assert.equal((await ask("user.info", { user: "zoe" })).name, "Zoë Lind");
  });

  it("an invite link asks a logged-in user for confirmation", limit, async () => {
    const { code } = await inviteTo("Go");
    await open(zoe, `#i=${code}`, "Join Go");
    await checkScreen(zoe.page, "invite_logged_in");
    assert.equal((await inviteInfo(base, { code })).members, 1);
    await press(zoe, "Join as zoe");
    await isIn(zoe, "Go");
  });

  it("the first view of a link takes five requests, logged in or not", limit, async () => {
    const guest = await User.arrive(scene.browser, "about:blank", "guest");
    const links = {
      "Join Darts": `#i=${(await inviteTo("Darts")).code}`,
      "Choose a new password": `#reset=${(await ask("user.reset", { user: "zoe" })).code}`,
    };
    for (const user of [guest, zoe])
      for (const [heading, hash] of Object.entries(links)) {
        await user.page.goto("about:blank");
        const urls = [];
        user.page.on("request", request => urls.push(request.url()));
        await open(user, hash, heading);
        assert.ok(urls.length <= 5, urls.join("\n"));
      }
    await guest.leave();
  });

  it("an invite link says why it no longer works", limit, async () => {
    const { code, id } = await ask("invite.create");
    await open(zoe, `#i=${code}`, "You already have an account");
    await ask("invite.revoke", { id });
    await open(zoe, `#i=${used.code}`, "has been used");
    await open(zoe, `#i=${code}`, "was revoked");
    await checkScreen(zoe.page, "invite_revoked");
    await until("the end", async () => (await inviteInfo(base, { code: expiring.code })).state !== "active");
    await open(zoe, `#i=${expiring.code}`, "has expired");
    await open(zoe, `#i=${code.slice(1)}`, "This link does not work");
    await press(zoe, "Continue");
    await zoe.connected();
  });

  it("a reset link works once, and all devices show who created it", limit, async () => {
    const hash = `#reset=${(await ask("user.reset", { user: "zoe" })).code}`;
    await open(olga, hash, "This link is for zoe");
    const phone = await User.arrive(scene.browser, `${base}/${hash}`, "zoe");
    await phone.page.getByLabel("New password").fill("another horse 7");
    await checkScreen(phone.page, "reset");
    await press(phone, "Save and log in");
    await phone.page.getByRole("dialog").getByText("olga.berg reset your password on").waitFor();
    await checkScreen(phone.page, "reset_notice");
    await press(phone, "OK");
    await phone.page.locator("#reset-notice").waitFor({ state: "detached" });
    await zoe.page.getByText(/Your password was reset.*olga\.berg/).waitFor();
    await open(phone, hash, "This link does not work");
    await press(phone, "Continue");
    await phone.open("Chess");
    assert.equal(await phone.page.locator("#reset-notice").count(), 0);
    await scene.leave(phone, olga);
  });

  it("an invite link lets a user with an ended session log in", limit, async () => {
    await open(zoe, `#i=${(await inviteTo("Bridge")).code}`, "Join Bridge");
    await zoe.page.reload();
    await zoe.page.getByRole("tab", { name: "Log in" }).click();
    await zoe.logIn("another horse 7");
    await isIn(zoe, "Bridge");
  });

  it("a user who was logged out before a password reset sees who reset it", limit, async () => {
    await ask("user.logout", { user: "zoe" });
    await zoe.page.getByText("Your session has ended").waitFor();
    const { code } = await ask("user.reset", { user: "zoe" });
    await resetPassword(base, { code, password: "olga knows it" });
    await zoe.page.getByLabel("Password", { exact: true }).fill("another horse 7");
    await press(zoe, "Log in");
    await zoe.page.getByText(/^Wrong password.*reset.*olga\.berg/).waitFor();
    await zoe.page.reload();
    await zoe.page.getByText(/^Your password was reset.*olga\.berg/).waitFor();
    await zoe.leave();
  });
});
