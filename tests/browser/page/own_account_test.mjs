// The user's own account, in Chromium with a real node.

import { it } from "node:test";

import { caucus } from "../../process/lib/caucus.mjs";
import { PASSWORD, User } from "../support/user.mjs";
import { LIMIT_MS, withNode } from "../support/with_node.mjs";

const NEW_PASSWORD = "battery staple 8";
const ENDED = "Your session has ended. Please log in again.";

/** Logs the same user in on another device. */
async function anotherDevice(scene, user) {
  const other = await User.arrive(scene.browser, scene.node.url, user.name);
  await other.logIn();
  return other;
}

withNode("the user's own account", scene => {
  it("can get a new password: this page stays logged in, other devices do not", { timeout: LIMIT_MS }, async () => {
    const [anna, ben] = await scene.pair("anna", "ben");
    const phone = await anotherDevice(scene, anna);
    const tab = await anna.context.newPage();
    await tab.goto(anna.page.url());
    await tab.locator("#composer").waitFor();
    await anna.chooseSetting("Change password");
    const current = anna.page.getByLabel("Current password");
    await current.fill("not this one");
    await anna.page.getByLabel("New password").fill(NEW_PASSWORD);
    await current.press("Enter");
    await anna.page.getByText("The current password is incorrect.").waitFor();
    await current.fill(PASSWORD);
    await current.press("Enter");
    await anna.page.getByText("Password changed.").waitFor();
    await phone.page.getByText(ENDED).waitFor();
    await tab.locator('.banner[data-state="online"]').waitFor({ state: "attached" });
    await anna.connected();
    await anna.write("Still here");
    await ben.sees("Still here");
    await anna.page.reload();
    await anna.connected();
    await anna.sees("Still here");
    await phone.knock(PASSWORD);
    await phone.page.getByText("Unknown username or wrong password.").waitFor();
    await phone.logIn(NEW_PASSWORD);
    await tab.close();
    await scene.leave(anna, ben, phone);
  });

  it("may have any id that the API accepts", { timeout: LIMIT_MS }, async () => {
    const arrive = (name, hash = "") => User.arrive(scene.browser, scene.node.url + hash, name);
    const ids = ["Bob", "bob", "dora@shop.example", "_a|b+c=d~"];
    for (const id of ids) {
      const { text } = await caucus("admin", "invite", id, "--data", scene.node.data);
      const invited = await arrive(id, `#activation=${text.trim()}`);
      await invited.logIn(`the password of ${id}`);
      await invited.leave();
    }
    const [bob, dora] = [await arrive("Bob"), await arrive(ids[2])];
    await bob.logIn("the password of Bob");
    await dora.logIn(`the password of ${ids[2]}`);
    await dora.startConversation(["Bob"]);
    await dora.write("For the capital one");
    await bob.open(ids[2]);
    await bob.sees("For the capital one");
    const phone = await arrive("Bob"); // a phone keyboard capitalises the first letter
    await phone.logIn("the password of bob");
    await phone.startConversation(["Dora@shop.example"]);
    await scene.leave(bob, dora, phone);
  });

  it("can be logged out everywhere, after a confirmation", { timeout: LIMIT_MS }, async () => {
    const [anna] = await scene.users("anna");
    const phone = await anotherDevice(scene, anna);
    await anna.chooseSetting("Log out everywhere");
    await anna.confirm("Cancel");
    await anna.connected();
    await anna.chooseSetting("Log out everywhere");
    await anna.confirm("Log out");
    await anna.page.getByText("Welcome back").waitFor();
    await phone.page.getByText(ENDED).waitFor();
    await anna.page.reload();
    await anna.logIn();
    await scene.leave(anna, phone);
  });
});
