// Follows docs/guides/team_chat.md: ten users on a new server get from the setup link to a reply,
// using only the web client.

import assert from "node:assert/strict";
import { it } from "node:test";

import { Node } from "../../process/lib/node.mjs";
import { DESK, launchBrowser, User, PHONE } from "../support/user.mjs";
import { checkScreen } from "../support/screens.mjs";
import { LIMIT_MS } from "../support/with_node.mjs";

const GUESTS = [
  "Ben Okafor",
  "Chloé Martin",
  "Dmitri Volkov",
  "Elif Yıldız",
  "Farah Haddad",
  "Gustav Sjögren",
  "Hana Sato",
  "Iñigo Ruiz",
  "Jo O'Neill",
];
const QUESTION = "Who brings the boards on Friday?";
const RESPONSE = "I do, and two clocks.";

/** Creates a group chat and returns its invite link. */
async function foundGroup({ page }, title) {
  const press = name => page.getByRole("button", { name, exact: true }).click();
  await press("Create a group");
  await page.getByLabel("Group title").fill(title);
  await press("Create group");
  await press("Invite people");
  await press("Create link");
  const link = await page.getByLabel("Link", { exact: true }).inputValue();
  await page.keyboard.press("Escape");
  await page.keyboard.press("Escape");
  return link;
}

it("ten users get from the setup link to a reply", { timeout: LIMIT_MS }, async t => {
  const node = await Node.start({ args: ["--registration", "invite"] });
  t.after(() => node.remove());
  const browser = await launchBrowser();
  t.after(() => browser.close());

  const anna = await User.arrive(browser, await node.setupLink(), "Anna Berg");
  await anna.createAccount(anna.name);
  const link = await foundGroup(anna, "Chess club");

  const guests = [];
  for (const [index, name] of GUESTS.entries()) {
    const guest = await User.arrive(browser, link, name, { viewport: index % 3 ? PHONE : DESK });
    await guest.page.getByText("Anna Berg (anna.berg) invites you").waitFor();
    await guest.createAccount(name);
    await guest.page.locator(".chat-title", { hasText: "Chess club" }).waitFor();
    guests.push(guest);
  }
  await anna.seesStatus("10 members");

  const [ben, ...others] = guests;
  await anna.write(QUESTION);
  await ben.act(QUESTION, "Reply");
  await ben.write(RESPONSE);
  for (const user of [anna, ...others]) {
    const reply = user.message(RESPONSE);
    await reply.getByText(ben.name, { exact: true }).waitFor();
    assert.ok((await reply.locator(".quote").textContent()).includes(QUESTION));
  }
  await anna.page.getByRole("button", { name: "1 reply" }).click();
  await anna.page.getByRole("region", { name: "Thread" }).getByText(RESPONSE).waitFor();
  await checkScreen(anna.page, "ten_people");
  await Promise.all([anna, ...guests].map(user => user.leave()));
});
