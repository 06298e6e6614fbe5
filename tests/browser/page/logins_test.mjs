// The list of one's own logins, with pages in Chromium and a real node.
//
// CAUCUSD is the path of the program.

import assert from "node:assert/strict";
import { it } from "node:test";

import { login } from "../../../clients/javascript/caucus.js";
import { PASSWORD, Person } from "../support/person.mjs";
import { checkScreen } from "../support/screens.mjs";
import { LIMIT_MS, withNode } from "../support/with_node.mjs";

const IPHONE = "Mozilla/5.0 (iPhone; CPU iPhone OS 17_5 like Mac OS X) AppleWebKit/605.1.15 "
  + "(KHTML, like Gecko) Version/17.5 Mobile/15E148 Safari/604.1";
const PROGRAM = `<img src=x>${"w".repeat(100)}`;

withNode("the user's own logins", scene => {
  it("are listed, and end one by one or all together", { timeout: LIMIT_MS }, async () => {
    const anna = await Person.arrive(scene.browser, scene.node.url, "anna");
    await anna.register();
    const phone = await Person.arrive(scene.browser, scene.node.url, "anna", { userAgent: IPHONE });
    await phone.logIn();
    await login(new URL(scene.node.url).origin, { user: "anna", password: PASSWORD }, (url, options) =>
      fetch(url, { ...options, headers: { ...options.headers, "User-Agent": PROGRAM } }));

    await anna.chooseSetting("Your logins");
    const dialog = anna.page.getByRole("dialog");
    const rows = dialog.getByRole("listitem");
    await rows.first().getByText("This device").waitFor();
    assert.deepEqual(await rows.locator("strong").allTextContents().then(names => names.slice(1)),
                     [`${PROGRAM.slice(0, 50)}…`, "Safari on iPhone"]);
    assert.match(await rows.last().textContent(), /127\.0\.0\.1Logged in: /);
    await checkScreen(anna.page, "logins");

    await anna.page.route("**/api/v1/logins/*", route => route.abort(), { times: 1 });
    await rows.last().getByRole("button").click();
    await dialog.locator(".problem:not(:empty)").waitFor();
    await rows.last().getByRole("button").click();
    await phone.page.getByText("Your session has ended. Please log in again.").waitFor();
    await rows.nth(2).waitFor({ state: "detached" });

    const endOthers = dialog.getByRole("button", { name: "End all others" });
    await endOthers.click();
    await endOthers.waitFor({ state: "hidden" });
    assert.equal(await rows.count(), 1);
    await anna.page.reload();
    await anna.connected();
    await scene.leave(anna, phone);
  });
});
