// Tests that the web client starts offline from browser storage.

import assert from "node:assert/strict";
import { it } from "node:test";

import { withClub } from "../support/club.mjs";
import { chooseFiles, LOADED, makePhoto } from "../support/files.mjs";
import { checkScreen } from "../support/screens.mjs";
import { waitUntilStored } from "../support/storage.mjs";

withClub("the web client offline", ["--group-notifications", "all"], club => {
  it("messages that arrived in the meantime stay unread until they are seen", async () => {
    const conv = await club.group("ben", "News", ["olga"]);
    const { page } = await club.visit("olga", `#/c/${encodeURIComponent(conv)}`);
    await waitUntilStored(page, "News");
    let isCut = true;
    await page.routeWebSocket(/ws/, socket => (isCut ? socket.close() : socket.connectToServer()));
    await page.reload();
    await page.getByText("No connection.").waitFor();
    for (let i = 0; i < 12; ++i) await club.say("ben", conv, `Item ${i}${"\nand more".repeat(9)}`);
    isCut = false;
    await page.evaluate(() => dispatchEvent(new Event("online")));
    await page.waitForFunction(() => /^\((9|10|11)\)/.test(document.title));
  });

  it("a pending upload survives a reload without Web Locks, as over plain HTTP", async () => {
    const ann = await club.visit("ann", `#/c/${await club.group("ann", "Plain")}`);
    const { page } = ann;
    await page.addInitScript(() => delete Navigator.prototype.locks);
    await page.evaluate(() => {
      delete Navigator.prototype.locks;
      window.fetch = () => new Promise(() => {}); // stalls the upload
    });
    await page.locator("#composer").waitFor();
    await chooseFiles(page, [{ name: "plan.txt", mimeType: "text/plain", buffer: Buffer.from("plan") }]);
    await ann.write("The plan");
    await waitUntilStored(page, "draftKey");
    await page.reload();
    await page.locator(".stored .file-card").waitFor();
  });

  it("starts, queues a message and a photo, sends each once from two tabs, and clears its storage", async () => {
    const conv = await club.group("ben", "Hiking", ["ann", "zola"]);
    await club.ask("ann", "block.add", { user: "zola" });
    await club.say("zola", conv, "Rude words");
    const seq = await club.say("ben", conv, "The code is 4711");
    const ann = await club.visit("ann", `#/c/${encodeURIComponent(conv)}`, { serviceWorkers: "allow" });
    const { page, context } = ann;
    await page.waitForFunction(() => navigator.serviceWorker.controller?.state === "activated");
    for (const text of ["Rude words", "Ben Ott", "Émile Zola"]) await waitUntilStored(page, text);
    await club.node.kill();

    await page.reload();
    await ann.message("The code is 4711").getByText("Ben Ott").first().waitFor();
    assert.equal(await page.getByText("Rude words").count(), 0);
    await ann.write("On my way, @ben, wait");
    await chooseFiles(page, [await makePhoto(page)]);
    await ann.write("The view");
    await waitUntilStored(page, "draftKey");
    const second = await context.newPage();
    await second.goto(page.url());
    await second.getByText("On my way").first().waitFor();
    await page.reload(); // the second tab takes over the pending upload
    await second.getByText("Sends after the upload").waitFor();
    await checkScreen(second, "tunnel");

    club.sent = [];
    await club.node.up();
    for (const tab of [second, page]) await tab.evaluate(() => dispatchEvent(new Event("online")));
    await ann.message("The view").locator(LOADED).waitFor();
    await waitUntilStored(page, "draftKey", false);
    const { messages } = await club.ask("ben", "msg.history", { conv, after: seq });
    assert.deepEqual(messages.map(({ mentions, files }) => mentions?.[0] ?? files[0].name).sort(), [
      "ben",
      "hills.jpg",
    ]);
    assert.ok(!club.sent.some(({ op }) => op === "conv.list"));

    await club.ask("ben", "msg.delete", { conv, seq });
    await waitUntilStored(page, "code is", false);
    await ann.choose("Log out");
    await second.getByLabel("Username").waitFor();
    await waitUntilStored(page, '"', false);
  });
});
