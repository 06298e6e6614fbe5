// Tests a group with more than 100 members, for which profile and presence events require a subscription.

import assert from "node:assert/strict";
import { it } from "node:test";

import { Client } from "../../process/lib/client.mjs";
import { button, withClub } from "../support/club.mjs";
import { checkScreen } from "../support/screens.mjs";

withClub("a large group", [], club => {
  it("shows new names, presence, and who has read a message", async () => {
    const crowd = Array.from({ length: 100 }, (_, i) => `user${i}`);
    for (const user of crowd) await club.ask("olga", "user.put", { user });
    const conv = await club.group("ann", "Hall", ["ben", ...crowd, "zola"]);
    await club.say("ben", conv, "When?");
    const seq = await club.say("ann", conv, "At eight");
    const ann = await club.visit("ann", `#/c/${conv}`);
    const { page } = ann;
    // Rename Ben twice. Ann's client may fetch the first name before it subscribes to the group's
    // events, but the second name can only arrive as an event.
    for (const name of ["Ben Berg", "Ben Lind"]) {
      await club.ask("ben", "profile.set", { name });
      await ann.message("When?").getByText(name, { exact: true }).waitFor();
    }

    await ann.openGroup();
    const ben = await Client.open(club.node, club.sessions.ben);
    await ben.ask("presence.set", { status: "busy" });
    await ann.member("ben").getByText("Do not disturb").waitFor();
    await ben.close();
    await ann.closeGroup();

    for (const user of ["ben", "zola"]) await club.ask(user, "mark.read", { conv, seq });
    await page.locator(".tick").click();
    const readers = page.getByRole("dialog", { name: "Read receipts" });
    await readers.getByText("Ben Lind").waitFor();
    await checkScreen(page, "readers_large");
    await button(readers, "Show more").click();
    await readers.getByText("Émile Zola").waitFor();
    assert.deepEqual(await readers.locator("bdi").allTextContents(), ["Ben Lind", "Émile Zola"]);
  });
});
