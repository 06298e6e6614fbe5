// Tests the names of people and groups in messages, with a real node.

import assert from "node:assert/strict";
import { it } from "node:test";

import { withClub } from "../support/club.mjs";
import { checkScreen } from "../support/screens.mjs";

withClub("names in messages", [], club => {
  const count = op => club.sent.filter(command => command.op === op).length;

  it("@ suggests a non-member only if no member matches", async () => {
    const conv = await club.group("ann", "Design", ["ben"]);
    const ann = await club.visit("ann", `#/c/${conv}`);
    const { page } = ann;
    await ann.begin("@o");
    await page.getByRole("option", { name: "Ben Ott" }).waitFor();
    assert.equal(await page.getByRole("listbox").getByRole("option").count(), 1);
    await ann.begin("l");
    await page.getByRole("option", { name: /Olga Berg.*Not a member/ }).waitFor();
    assert.equal(count("user.search"), 1);
    await checkScreen(page, "non_member_suggestion");
    await ann.begin("\n\n");
    await page.getByText("not notified: Olga Berg").waitFor();
  });
});
