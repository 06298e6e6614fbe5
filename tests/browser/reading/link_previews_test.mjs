// Tests link previews, in Chromium with a real node and a web site.

import assert from "node:assert/strict";
import { it } from "node:test";

import { WebSites, article, html, pixel, redirect } from "../../process/lib/web_sites.mjs";
import { GroupScene } from "../support/group_scene.mjs";
import { checkScreen } from "../support/screens.mjs";
import { LIMIT_MS, withNode } from "../support/with_node.mjs";

const sites = await WebSites.start();
Object.assign(sites.pages, {
  "/final": article({ title: "The &lt;b&gt;final&lt;/b&gt;", description: "Game 14", picture: "/board.png" }),
  "/cloak": redirect("http://www.chess.test/final"),
  "/board.png": html(pixel, "image/png"),
});
const url = "http://chess.test/final";

withNode(
  "link previews",
  scene => {
    it("the sender sees the preview and can remove it; a recipient contacts no other host", {
      timeout: LIMIT_MS,
    }, async () => {
      const club = await GroupScene.found(scene);
      const anna = await club.arrive();
      const { page } = anna;
      const draftPreview = page.locator(".composer .link-card");
      await anna.begin(`Without ${url}`);
      await draftPreview.getByText("The <b>final</b>").waitFor();
      await page.getByRole("button", { name: "Remove preview" }).click();
      await page.keyboard.type(" please\n");
      await anna.seesTick(`Without ${url} please`, "sent");
      await page.locator("#composer").fill(`\`http://chess.test/code\` and ${url}, http://chess.test/second`);
      await draftPreview.locator("img[data-state=loaded]").waitFor();
      await checkScreen(page, "link_preview_draft");
      await page.locator("#composer").press("Enter");
      await page.locator(".message[data-seq] .link-card").waitFor();
      assert.equal(await draftPreview.count(), 0);
      const { messages } = await club.ask("ben", "msg.history");
      assert.deepEqual(
        messages.map(({ link_preview }) => link_preview?.url),
        [undefined, url],
      );
      assert.equal((await club.clients.anna.ask("file.list")).files.length, 1);

      // Check the recipient's view: the message must have its final height before the link preview code
      // has loaded.
      const hosts = new Set();
      const fetches = sites.requests.length;
      page.on("request", request => hosts.add(new URL(request.url()).host));
      let release;
      const held = new Promise(resolve => {
        release = resolve;
      });
      await page.route(/link_previews/, route => held.then(() => route.continue()));
      await page.reload();
      const row = page.locator(".message:has(.link-box)");
      const { height } = await row.boundingBox();
      assert.equal(await row.locator(".link-card").count(), 0);
      release();
      await row.locator("img[data-state=loaded]").waitFor();
      assert.equal((await row.boundingBox()).height, height);
      assert.equal(await row.locator(".link-card").getAttribute("href"), url);
      assert.deepEqual([[...hosts], sites.requests.length], [[new URL(scene.node.url).host], fetches]);
      await checkScreen(page, "link_preview");

      await club.ask("anna", "msg.edit", { seq: messages[1].seq, body: { text: "Never mind" } });
      await anna.sees("Never mind");
      assert.equal(await row.count(), 0);
      await club.close();
    });

    it("a message that is sent before its preview has loaded gets the preview", { timeout: LIMIT_MS }, async () => {
      const club = await GroupScene.found(scene);
      const anna = await club.arrive();
      const requested = new Promise(resolve => {
        sites.pages["/slow"] = resolve;
      });
      await anna.page.locator("#composer").waitFor();
      // A busy machine can exceed the SDK's 3 s limit, which client_test.mjs tests with a simulated clock.
      await anna.page.evaluate(() => {
        const { setTimeout } = window;
        window.setTimeout = (callback, ms, ...args) => setTimeout(callback, ms === 3000 ? 60_000 : ms, ...args);
      });
      await anna.page.locator("#composer").fill("http://chess.test/slow");
      await anna.page.keyboard.press("Enter");
      article({ title: "Slow" })(await requested);
      await anna.page.locator(".message[data-seq] .link-card").getByText("Slow").waitFor();
      assert.equal(await anna.page.locator(".composer .link-card").count(), 0);
      await club.close();
    });

    it("a preview's site name cannot be spoofed by a redirect or by another link", { timeout: LIMIT_MS }, async () => {
      const club = await GroupScene.found(scene);
      const { page } = await club.arrive();
      for (const [link, text] of [
        [url, `[${url}](http://evil.test/)`],
        ["http://evil.test/cloak", "[Log in](http://evil.test/cloak)"],
      ]) {
        const { code } = await club.ask("ben", "link.preview", { url: link });
        await club.ask("ben", "msg.send", { cid: link, body: { text }, link_preview: code });
      }
      await page.locator(".link-box[hidden]").waitFor({ state: "attached" });
      await page.locator(".link-card:visible").waitFor();
      assert.deepEqual(await page.locator(".link-card:visible small").allTextContents(), ["evil.test", "chess.test"]);
      await checkScreen(page, "link_preview_redirect");
      await club.close();
    });
  },
  ["--link-previews", "people"],
  sites.wrap,
);
