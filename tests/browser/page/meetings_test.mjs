// Tests the button that posts a meeting link, and the Join button.

import assert from "node:assert/strict";
import { it } from "node:test";

import { button, withClub } from "../support/club.mjs";
import { checkScreen } from "../support/screens.mjs";

withClub("meeting links", ["--call-url", "https://meet.example.org/{room}"], club => {
  it("a member posts one link, and only that link gets a Join button", async () => {
    const conv = await club.group("ben", "Standup", ["ann"]);
    await club.say("ben", conv, `Join the meeting: https://other.example.org/${"0".repeat(32)}`);
    await club.say("ben", conv, `Join the meeting: https://meet.example.org/${"0".repeat(32)}`);
    const ann = await club.visit("ann");
    const { page } = ann;
    await ann.context.route(/example\.org/, route => route.abort()); // a second click may hit a link
    await ann.open("Standup");
    await button(page, "Start a meeting").click();
    await button(page, "Post link").waitFor();
    await checkScreen(page, "meeting-question");
    await button(page, "Post link").dblclick();
    await page.locator(".own .tick:not(.waiting)").waitFor();

    const { messages } = await club.ask("ben", "msg.history", { conv });
    const posted = messages.filter(({ from, body }) => from === "ann" && body).map(({ body }) => body);
    const url = await page.locator(".own").getByRole("link", { name: "Join", exact: true }).getAttribute("href");
    assert.deepEqual(posted, [{ text: `Join the meeting: ${url}` }]);
    assert.match(url, /^https:\/\/meet\.example\.org\/[\da-f]{32}$/);
    assert.equal(await page.getByRole("link", { name: "Join", exact: true }).count(), 2);
    await checkScreen(page, "meeting-link");

    await club.ask("ben", "conv.update", { conv, read_only: "members" });
    await button(page, "Start a meeting").waitFor({ state: "hidden" });
  });
});
