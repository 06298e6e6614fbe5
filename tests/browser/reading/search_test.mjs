// Searching messages, in Chromium with a real node.

import assert from "node:assert/strict";
import { it } from "node:test";

import { GroupScene } from "../support/group_scene.mjs";
import { checkScreen } from "../support/screens.mjs";
import { LIMIT_MS, withNode } from "../support/with_node.mjs";

withNode("searching", scene => {
  it("a result shows its context, leads to its message, and disappears when the message is deleted", {
    timeout: LIMIT_MS,
  }, async () => {
    const club = await GroupScene.found(scene);
    const old = await club.say("clara", `${"Some 😀 words before it. ".repeat(20)}Meet at the Café <b>Royal</b>`);
    await club.fill("line", 120);
    const recent = await club.say("ben", "我们在北京 cafeteria");
    let connect;
    const { page } = await club.arrive({ connectAfter: new Promise(resolve => (connect = resolve)) });
    const input = page.getByRole("searchbox", { name: "Search", exact: true });
    const results = page.locator("a.result");
    await input.fill("CA");
    connect();
    await page.locator("#composer").waitFor(); // must not steal the focus from the search box
    await page.keyboard.type("FE");
    assert.equal(await input.inputValue(), "CAFE");
    await results.nth(1).waitFor();
    assert.deepEqual(await results.locator("mark").allTextContents(), ["cafeteria", "Café"]);
    assert.match(await results.nth(1).textContent(), /: ….{10,30}Café <b>Royal<\/b>$/);
    await results.nth(1).click();
    await club.reached(old);
    await checkScreen(page, "search");
    await club.ask("ben", "msg.delete", { seq: recent });
    await results.getByText("cafeteria").waitFor({ state: "detached" });
    await input.fill("line");
    await page.getByRole("button", { name: "Show more" }).click();
    await results.nth(39).getByText("line 80").waitFor();
    await input.fill("nowhere");
    await page.getByText("No messages found.").waitFor();
    await club.close();
  });

  it("a long message expands in place, and opens at its search hit", { timeout: LIMIT_MS }, async () => {
    const club = await GroupScene.found(scene);
    const log = word => Array.from({ length: 200 }, (_, i) => `step ${i} ${i === 120 ? word : "fine"}`).join("\n");
    await club.say("ben", log("zeppelin"));
    const newest = await club.say("ben", log("balloon"));
    const { page } = await club.arrive({ seq: newest });
    await club.reached(newest);
    const row = page.locator(`[data-seq="${newest}"]`);
    const { y } = await row.boundingBox();
    await row.getByRole("button", { name: "Show more" }).click();
    await page.evaluate(() => new Promise(resolve => requestAnimationFrame(() => requestAnimationFrame(resolve))));
    assert.ok(Math.abs((await row.boundingBox()).y - y) < 60, "the message has moved");

    const input = page.getByRole("searchbox", { name: "Search", exact: true });
    await input.fill("zeppelin has:pin");
    await page.getByText("does not understand").waitFor();
    await checkScreen(page, "search_hint");
    await input.fill("zeppelin in:chess club after:2020-01-01");
    await page.locator("a.result").click();
    await page.waitForFunction(() => {
      const hit = document.querySelector(".text mark");
      const { x, y } = hit?.getBoundingClientRect() ?? { x: 0, y: 0 };
      return hit?.textContent === "zeppelin" && document.elementFromPoint(x + 2, y + 5) === hit;
    });
    await checkScreen(page, "search_hit");
    await club.close();
  });

  it("older conversations are listed only on request, or if no message is found", { timeout: LIMIT_MS }, async () => {
    const club = await GroupScene.found(scene);
    await club.say("ben", "The opening went well");
    await club.createGroup("Opening night");
    const create = title => club.clients.anna.ask("conv.create", { kind: "group", title, members: [] });
    for (let i = 0; i < 100; ++i) club.conv = (await create(`Room ${i}`)).conv;
    const listings = () => club.requests.filter(({ op, order }) => op === "conv.list" && !order).length;
    const search = async text => {
      const { page } = await club.arrive();
      await page.locator("#composer").waitFor();
      await page.getByRole("searchbox", { name: "Search", exact: true }).fill(text);
      return page;
    };
    const sees = (page, title) => page.locator(".conversation", { hasText: title }).waitFor();

    const page = await search("opening");
    await page.locator("a.result", { hasText: "Chess club" }).waitFor();
    assert.equal(listings(), 0);
    await checkScreen(page, "search_older");
    await page.getByRole("button", { name: "Search older conversation names" }).click();
    await sees(page, "Opening night");
    await club.anna.leave();

    await sees(await search("night"), "Opening night");
    await club.close();
  });
});
