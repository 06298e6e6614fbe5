// Tests unread replies in threads, thread URLs, and which messages a send marks as read.

import assert from "node:assert/strict";
import { it } from "node:test";

import { until } from "../../process/lib/wait.mjs";
import { GroupScene } from "../support/group_scene.mjs";
import { PHONE } from "../support/user.mjs";
import { checkScreen } from "../support/screens.mjs";
import { LIMIT_MS, withNode } from "../support/with_node.mjs";

const LIMIT = { timeout: LIMIT_MS };

withNode("threads", scene => {
  it("show what is new, have a URL, and close with Back", LIMIT, async () => {
    const club = await GroupScene.found(scene);
    const first = await club.say("anna", "Who brings the clocks on Friday?");
    const inThread = { reply_to: first, thread_only: true };
    const reply = await club.say("ben", "I have two", inThread);
    await club.say("clara", "The room is booked");
    const anna = await club.arrive();
    const { page } = anna;
    const thread = page.getByRole("region", { name: "Thread" });
    await page.getByRole("button", { name: "1 reply 1 new" }).waitFor();
    await club.say("clara", "And I have one", inThread);
    await page.waitForFunction(() => document.title.startsWith("(2)"));
    await anna.seesExactly(["Who brings the clocks on Friday?", "The room is booked"]);
    await checkScreen(page, "new_replies");
    await page.getByRole("button", { name: "2 new replies" }).click();
    await thread.getByText("New messages").waitFor();
    await until("the mark", async () => !(await club.ask("anna", "conv.info")).unread_replies);
    assert.equal(page.url(), club.linkTo(`thread/${first}`));
    await page.reload();
    await thread.getByText("I have two").waitFor();
    await page.goBack();
    await thread.waitFor({ state: "hidden" });
    await page.goto(club.linkTo(reply));
    await thread.locator(".revealed").getByText("I have two").waitFor();
    await page.locator("#thread-composer").fill("That is enough");
    await page.getByRole("button", { name: "Close thread" }).click();
    await page.waitForURL(club.linkTo());
    await page.getByRole("button", { name: "Draft That is enough" }).click();
    await thread.waitFor();
    await club.close();
  });

  it("that the user follows have one row and an exact count, and open at the first unread reply", LIMIT, async () => {
    const club = await GroupScene.found(scene);
    const inThread = reply_to => ({ reply_to, in_thread: true, thread_only: true });
    const clocks = await club.say("anna", "Who brings the clocks on Friday?");
    await club.fill("number", 80, () => inThread(clocks));
    const room = await club.say("clara", "The room is booked");
    await club.ask("anna", "conv.notify", { level: "mentions" });
    const anna = await club.arrive();
    const { page } = anna;
    const panel = page.locator(".thread");
    const rows = page.locator(".threads-page li");
    await page.getByRole("button", { name: "80 replies 80 new" }).waitFor();
    await anna.act("The room is booked", "Reply in thread");
    await panel.getByRole("button", { name: "Follow", exact: true }).waitFor();
    await page.keyboard.type("From when?\n");
    const asked = await club.clients.clara.event("the question", event => event.thread === room);
    assert.equal(asked.reply_to_user, undefined);
    await panel.getByRole("button", { name: "Unfollow" }).waitFor();

    await page.getByRole("link", { name: "Threads 1 unread" }).first().click();
    await rows.first().getByText("80 new").waitFor();
    await rows.last().getByText("From when?").waitFor();
    await checkScreen(page, "threads");
    await page.evaluate(() => {
      window.Notification = class {
        static permission = "granted";
        constructor(_, { body }) {
          window.notified = body;
        }
        close() {}
      };
    });
    await club.say("clara", "From six", inThread(room));
    await rows.first().getByText("1 new").waitFor();
    await page.waitForFunction(() => document.title.startsWith("(81)") && window.notified?.includes("From six"));
    await club.ask("anna", "thread.unfollow", { thread: room });
    await rows.nth(1).waitFor({ state: "detached" });
    assert.equal(club.count("thread.list"), 1);

    await rows.getByRole("link").click();
    await panel.locator(".divider + .message").getByText("number 0").waitFor();
    const loadThread = () => club.ask("anna", "thread.info", { thread: clocks });
    await until("a read receipt", async () => (await loadThread()).unread < 80);
    assert.ok((await loadThread()).unread > 55);
    await panel.getByRole("button", { name: "Unfollow" }).click();
    await panel.getByRole("button", { name: "Follow", exact: true }).waitFor();
    await panel.getByRole("button", { name: "Back to threads" }).click();
    await page.getByText("Threads appear here").waitFor();

    // The link opens a conversation and its thread at once.
    const { conv } = await club.clients.anna.ask("conv.create", { kind: "group", title: "Notes", members: [] });
    const { seq } = await club.clients.anna.ask("msg.send", { conv, cid: "n", body: { text: "Note" } });
    await club.clients.anna.ask("msg.send", { conv, cid: "r", body: { text: "Reply" }, ...inThread(seq) });
    await rows.getByRole("link").click();
    await panel.getByRole("button", { name: "Unfollow" }).waitFor();
    assert.equal(await page.evaluate(() => document.activeElement.id), "thread-composer");
    await page.goBack();
    await rows.getByRole("link").click();
    await panel.getByRole("button", { name: "Close thread" }).click();
    await page.waitForURL(({ hash }) => hash === `#/c/${encodeURIComponent(conv)}`);
    await club.close();
  });

  it("open at the first unread reply; sending does not mark off-screen replies as read", LIMIT, async () => {
    const club = await GroupScene.found(scene);
    await club.ask("anna", "conv.notify", { level: "all" }); // so that the page's title counts every message
    const first = await club.say("anna", "Count");
    const read = await club.fill("read", 50, () => ({ reply_to: first, thread_only: true }));
    await club.ask("anna", "mark.thread", { thread: first, seq: read.at(-1) });
    await club.fill("number", 45, () => ({ reply_to: first, thread_only: true }));
    await club.fill("line", 60);
    const anna = await club.arrive({ seq: `thread/${first}` });
    const { page } = anna;
    for (const text of ["number 0", "line 0"]) await page.getByText(text, { exact: true }).waitFor();
    for (const id of ["thread-composer", "composer"]) {
      await page.locator(`#${id}`).fill(id);
      await page.keyboard.press("Enter");
    }
    await page.locator("nav.list").getByText("You: composer").waitFor();
    const { unread, unread_replies } = await club.ask("anna", "conv.info");
    assert.ok(unread > 20 && unread_replies.length > 20);
    assert.ok(Number(/\d+/.exec(await page.title())) > 40);
    await page.goBack();
    await page.locator(".thread").waitFor({ state: "hidden" });
    assert.equal(page.url(), club.linkTo());
    await club.close();
  });

  it("on a phone, a link to the newest reply stays there and marks no earlier reply as read", LIMIT, async () => {
    const club = await GroupScene.found(scene);
    const first = await club.say("anna", "Count");
    const inThread = { reply_to: first, thread_only: true };
    await club.fill("line", 150);
    const seqs = await club.fill("number", 40, () => inThread);
    const { page } = await club.arrive({ seq: seqs.at(-1), viewport: PHONE });
    const countUnread = async () => (await club.ask("anna", "conv.info")).unread_replies?.length;
    await page.locator(".thread .revealed").waitFor();
    const last = await club.say("ben", "I will", { ...inThread, stream: true });
    await page.locator(".thread").getByText("I will").waitFor();
    assert.deepEqual([await countUnread(), club.count("mark.thread")], [41, 0]);

    await page.getByRole("region", { name: "Replies" }).press("End");
    await until("the mark", async () => !(await countUnread()));
    await club.ask("ben", "msg.close", { seq: last });
    await until("the mark of its end", async () => !(await countUnread()));
    assert.equal((await club.ask("anna", "conv.info")).unread, 150);
    await club.close();
  });

  it("replies that arrived while offline stay unread until they are seen", LIMIT, async () => {
    const club = await GroupScene.found(scene);
    const first = await club.say("anna", "Count");
    const anna = await club.arrive({ seq: `thread/${first}` });
    const { page } = anna;
    let isCut = false;
    let open;
    // Keep the browser's end of the WebSocket route, to close it later. If the server's end closed
    // first, Playwright would still send to it.
    await page.routeWebSocket(/ws/, socket => (isCut ? socket.close() : (open = socket).connectToServer()));
    await page.reload();
    await anna.connected();
    await page.locator(".thread").getByText("Count").waitFor();
    isCut = true;
    await open.close();
    await anna.disconnected();
    await club.fill("number", 40, () => ({ reply_to: first, thread_only: true }));
    isCut = false;
    await page.evaluate(() => dispatchEvent(new Event("online")));
    const countUnread = async () => (await club.ask("anna", "conv.info")).unread_replies?.length ?? 0;
    await until("a mark", async () => (await countUnread()) < 40);
    assert.ok((await countUnread()) > 20);
    await club.close();
  });
});
