// The web client, with its offline cache, after a single node was rolled back to a snapshot.

import { it } from "node:test";

import { snapshot } from "../../process/lib/snapshot.mjs";
import { withClub } from "../support/club.mjs";
import { waitUntilStored } from "../support/storage.mjs";

withClub("after a rollback", [], club => {
  it("the web client reloads, and a saved edit is not applied to a new message that reuses the seq", async () => {
    const { node } = club;
    const conv = await club.group("ben", "Team", ["ann"]);
    const rollBack = await snapshot(node);
    const ben = await club.visit("ben", `#/c/${conv}`);
    const { page } = ben;
    await ben.write("lost!"); // same length as the message that reuses its seq, which must still be re-rendered
    await ben.seesExactly(["lost!"]);
    await ben.act("lost!", "Edit");
    await ben.begin(" and edited");
    let isOffline = true;
    await page.routeWebSocket(/\/ws$/, socket => (isOffline ? socket.close() : socket.connectToServer()));
    await waitUntilStored(page, "lost!");
    await page.reload();
    await ben.seesExactly(["lost!"]);

    await rollBack();
    const texts = Array.from({ length: 20 }, (_, i) => `new ${i}`);
    for (const text of texts) await club.say(text === texts[0] ? "ben" : "ann", conv, text);
    isOffline = false;
    await page.reload();
    await ben.seesExactly(texts);
    await page.locator("#composer").press("Enter");
    await page.locator(".toast", { hasText: /message/i }).waitFor();
    await ben.seesExactly(texts);
  });
});
