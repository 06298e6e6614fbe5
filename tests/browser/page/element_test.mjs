// Tests <caucus-chat> in plain HTML. examples/marketplace_test.mjs tests it in React.

import assert from "node:assert/strict";
import { after, afterEach, it } from "node:test";

import { until } from "../../process/lib/wait.mjs";
import { button, withClub } from "../support/club.mjs";
import { User } from "../support/user.mjs";
import { checkScreen } from "../support/screens.mjs";
import { Site } from "../support/site.mjs";

const site = await Site.start();

const set = (page, id, name, value) =>
  page
    .locator(id)
    .evaluate(
      (chat, [name, value]) => (value === null ? chat.removeAttribute(name) : chat.setAttribute(name, value)),
      [name, value],
    );
const reports = (page, id, count) => page.waitForFunction(([id, count]) => unread[id] === count, [id, count]);
const hasStyle = (page, ...wanted) =>
  page
    .frames()[1]
    .waitForFunction(
      ([selector, name, value]) =>
        [...document.querySelectorAll(selector)].some(element => getComputedStyle(element)[name] === value),
      wanted,
    );

withClub("<caucus-chat>", ["--allow-origin", site.origin, "--group-notifications", "all"], club => {
  let visitor;
  after(() => site.stop());
  afterEach(() => visitor.leave());

  /** Opens a host page that sets `getToken` before the custom element is defined. */
  async function visit(body, getToken = user => club.sessions[user].token) {
    site.html = `<!doctype html><html lang="en-GB"><title>Shop</title>
      <script type="module" src="${club.base}/element.js"></script><main><h1>Shop</h1>
      ${body.replaceAll("<caucus-chat", `$& server="${club.base}"`)}</main>
      <script>
        unread = {};
        addEventListener("unread", ({ target, detail }) => unread[target.id] = detail.count);
        document.querySelectorAll("caucus-chat").forEach(chat => chat.getToken = getToken);
      </script>`;
    visitor = await User.arrive(club.browser, site.origin, "visitor", {
      before: page => page.exposeFunction("getToken", getToken),
    });
    return visitor.page;
  }

  it("shows the inbox beside one conversation, each with its unread count", async () => {
    const [tea, bikes] = [await club.group("ben", "Tea", ["ann"]), await club.group("ben", "Bicycles", ["ann"])];
    await club.say("ben", tea, "Sencha or Assam?");
    await club.say("ben", bikes, "It has new tyres.");
    const page = await visit(`<caucus-chat id="all" user="ann"></caucus-chat>
      <caucus-chat id="one" user="ann" conv="${tea}" label="Tea" hidden></caucus-chat>`);
    const [all, one] = ["#all", "#one"].map(id => page.frameLocator(`${id} iframe`));
    await reports(page, "all", 2);
    await reports(page, "one", 1);
    const entries = await page.evaluate(() => history.length);
    await all.getByRole("link", { name: "Bicycles" }).click();
    await reports(page, "all", 1);
    await all.locator("#composer").fill("I will take it.");
    await all.locator("#composer").press("Enter");
    await all.locator(".tick.sent").waitFor();
    await checkScreen(page, "element-inbox");
    await page.setViewportSize({ width: 400, height: 800 });
    await button(all, "Back to the list").click();
    await button(all, "New conversation").click();
    await all.locator("#new-dialog").getByRole("button", { name: "Close" }).click();
    assert.equal(await all.getByTitle("Account and status").count(), 0);
    await set(page, "#one", "conv", bikes);
    await reports(page, "one", 0);
    assert.equal(await one.locator(".chat-title").textContent(), "Bicycles");
    assert.equal(await page.evaluate(() => history.length), entries);
  });

  it("marks as read without a click, but only while the page has the focus", async () => {
    const conv = await club.group("ben", "Focus", ["ann"]);
    const page = await visit(`<caucus-chat id="one" user="ann" conv="${conv}"></caucus-chat>
      <script>document.hasFocus = () => false</script>`);
    await page.frameLocator("iframe").locator("#composer").waitFor();
    // Fake a loss of focus, because Playwright reports every iframe as focused.
    await page.frames()[1].evaluate(() => {
      document.hasFocus = () => false;
    });
    for (const count of [1, 2]) {
      await club.say("ben", conv, "Are you there?");
      await reports(page, "one", count);
    }
    await page.evaluate(() => {
      document.hasFocus = () => true;
    });
    await reports(page, "one", 0);

    // Input on the host page ends the idle state.
    await page.frames()[1].evaluate(() => {
      const { now } = Date;
      Date.now = () => now() + 200_000;
      dispatchEvent(new Event("blur")); // causes a redraw, which checks the idle time
    });
    for (const count of [1, 2]) {
      await club.say("ben", conv, "Still there?");
      await reports(page, "one", count);
    }
    await page.getByRole("heading", { name: "Shop" }).click();
    await reports(page, "one", 0);
  });

  it("marks nothing as read and is inactive while hidden or barely visible", async () => {
    const conv = await club.group("ben", "Pop-up", ["ann"]);
    const page = await visit(`<caucus-chat id="one" user="ann" conv="${conv}"></caucus-chat>`);
    await club.say("ben", conv, "Hello");
    await until("her mark", async () => (await club.ask("ann", "conv.info", { conv })).unread === 0);
    await page.frames()[1].evaluate(() => {
      const { send } = WebSocket.prototype;
      WebSocket.prototype.send = function (frame) {
        window.isActive = /"active":(\w+)/.exec(frame)?.[1] ?? window.isActive;
        send.call(this, frame);
      };
    });
    for (const style of ["opacity: 0", "visibility: hidden", "position: fixed; top: calc(100vh - 20px)"]) {
      await set(page, "#one", "style", style);
      await page.frames()[1].waitForFunction(() => window.isActive === "false", null, { polling: 50 });
      await club.say("ben", conv, "Unseen");
      await page.waitForFunction(() => unread.one > 0);
      await set(page, "#one", "style", null);
      await reports(page, "one", 0);
    }
  });

  it("follows the page's CSS variables, colour scheme and language", async () => {
    const conv = await club.group("ben", "Order 1234", ["ann"]);
    await club.say("ben", conv, "Your parcel has left.");
    await club.say("ann", conv, "Thank you!");
    const page = await visit(`<caucus-chat id="one" user="ann" conv="${conv}" style="
      --caucus-accent: sienna; --caucus-background: linen; --caucus-panel: floralwhite;
      --caucus-text: #321; --caucus-font: serif"></caucus-chat>`);
    await page.frameLocator("iframe").locator("#composer").waitFor();
    await hasStyle(page, ".own .bubble", "backgroundColor", "rgb(160, 82, 45)");
    await hasStyle(page, ".chat-head", "backgroundColor", "rgb(255, 250, 240)");
    for (const [name, value] of [
      ["backgroundColor", "rgb(250, 240, 230)"],
      ["color", "rgb(51, 34, 17)"],
      ["fontFamily", "serif"],
    ])
      await hasStyle(page, "body", name, value);
    await checkScreen(page, "element-themed");
    await set(page, "#one", "style", null);
    await set(page, "html", "style", "color-scheme: dark; --caucus-accent: oklch(1 0 0)");
    await hasStyle(page, ".own .bubble", "backgroundColor", "rgb(255, 255, 255)");
    await hasStyle(page, "body", "backgroundColor", "rgb(14, 17, 23)");
    assert.match(page.frames()[1].url(), /&lang=en-GB&/);
    await set(page, "html", "lang", "de");
    await page.locator("iframe[src*='&lang=de&']").waitFor();
  });

  it("survives a move, a change of user, and a logout", async () => {
    const conv = await club.group("ben", "Secret", ["ann"]);
    let holdBack = null;
    const page = await visit(`<caucus-chat id="one" user="ann" conv="${conv}"></caucus-chat>`, async user => {
      if (user === "ben") await new Promise(resolve => holdBack(resolve));
      return club.sessions[user].token;
    });
    const frame = page.frameLocator("iframe");
    const composer = frame.locator("#composer");
    await composer.fill("a draft");
    await page.locator("#one").evaluate(chat => {
      chat.remove();
      document.body.append(chat);
      document.body.prepend(chat);
    });
    await composer.waitFor();
    assert.equal(await composer.inputValue(), "a draft");

    const isAsked = new Promise(resolve => {
      holdBack = resolve;
    });
    await set(page, "#one", "user", "ben");
    const respondLate = await isAsked;
    assert.equal(await composer.count(), 0);
    await set(page, "#one", "user", "zola");
    await frame.getByText("You are not in this conversation").waitFor();
    respondLate();
    await club.ask("ben", "conv.add", { conv, members: ["zola"] });
    await composer.fill("Who am I?");
    await composer.press("Enter");
    await frame.locator(".tick.sent").waitFor();
    assert.equal((await club.ask("ben", "msg.history", { conv })).messages.at(-1).from, "zola");

    await composer.fill("another draft");
    await page.locator("#one").evaluate(chat => {
      chat.removeAttribute("user");
      chat.setAttribute("label", "Another frame");
    });
    await frame.getByText("You are logged out.").waitFor();
    assert.deepEqual(
      await page.frames()[1].evaluate(() => Object.keys(localStorage).filter(key => key.includes("/zola/"))),
      [],
    );
    await set(page, "#one", "user", "zola");
    await frame.getByText("Who am I?").first().waitFor();
  });

  it("takes a token from a response, and asks again after an error page", async () => {
    const page = await visit(`<caucus-chat id="one" conv="a:1"></caucus-chat>`);
    await page.locator("#one").evaluate((chat, token) => {
      const responses = [new Response("Bad Gateway", { status: 502 })];
      chat.getToken = () => responses.pop() ?? new Response(token);
      chat.setAttribute("user", "ann");
    }, club.sessions.ann.token);
    await page.frameLocator("iframe").getByText("You are not in this conversation").waitFor();
    assert.match(visitor.faults.pop(), /status 502/);
  });

  it("loads its frame again after a failure", async () => {
    const page = await visit("");
    await page.route("**/embed.html", route => route.abort(), { times: 1 });
    await page.evaluate(server => {
      const chat = document.body.appendChild(Object.assign(document.createElement("caucus-chat"), { getToken }));
      chat.setAttribute("user", "ann");
      chat.setAttribute("server", server);
    }, club.base);
    await page.frameLocator("iframe").locator("#new-conversation").waitFor();
  });

  it("reports each mistake as an error event", async () => {
    const page = await visit("");
    const { token } = club.sessions.ann;
    const server = `${club.base.replace("http", "ws")}/ws`;
    const cases = [
      [{}, token, "cannot_connect"],
      [{ server: site.origin, conversation: "a:1" }, token, "cannot_connect"],
      [{ server }, null, "no_token"],
      [{ server }, "wrong", "bad_token"],
      [{ server, conv: "a:typo" }, token, "conv_not_found"],
    ];
    const warning = page.waitForEvent("console", line => line.text().includes("unknown attribute conversation"));
    const waitForError = ([attributes, token, code]) =>
      new Promise(resolve => {
        const chat = document.createElement("caucus-chat");
        for (const entry of Object.entries({ user: "ann", ...attributes })) chat.setAttribute(...entry);
        if (token) chat.getToken = () => token;
        chat.addEventListener("error", ({ detail }) => detail.code === code && resolve(chat.remove()));
        document.body.append(chat);
      });
    await Promise.all([warning, ...cases.map(row => page.evaluate(waitForError, row))]);
  });

  it("answers only its own frame, and only at the node's origin", async () => {
    let asked = 0;
    const page = await visit(
      `<caucus-chat id="one" user="ann" conv="a:1"></caucus-chat>`,
      user => ++asked && club.sessions[user].token,
    );
    await page.frameLocator("iframe").getByText("You are not in this conversation").waitFor();
    site.html = "<!doctype html><title>Other</title>";
    await page.frames()[1].goto(`${site.origin}/other`);
    const before = asked;
    await page.evaluate(
      () =>
        new Promise(resolve => {
          const frame = document.querySelector("#one").shadowRoot.querySelector("iframe");
          addEventListener("message", ({ data }) => data === "done" && resolve());
          frame.contentWindow.eval(`parent.postMessage({ caucus: "ready" }, "*")`);
          dispatchEvent(
            new MessageEvent("message", {
              source: window,
              origin: new URL(frame.src).origin,
              data: { caucus: "ready" },
            }),
          );
          postMessage("done");
        }),
    );
    // `getToken` calls are counted in order, so this one flushes any pending call from <caucus-chat>.
    await page.evaluate(() => getToken("ann"));
    assert.equal(asked, before + 1);
  });

  it("has a frame that talks only to the origin in its URL", async () => {
    const page = await visit(`<script>heard = []; onmessage = ({ source }) => heard.push(source)</script>
      <iframe src="${club.base}/embed.html#origin=http://other.localhost"></iframe>
      <iframe src="${club.base}/embed.html#origin=${site.origin}"></iframe>`);
    await page.waitForFunction(() => heard.includes(frames[1]));
    await page.evaluate(() => [0, 1].forEach(i => frames[i].postMessage({ caucus: "logout" }, "*")));
    await page.frames()[2].getByText("You are logged out.").waitFor();
    assert.equal(await page.frames()[1].locator("#app").textContent(), "Loading…");
    assert.equal(await page.evaluate(() => heard.includes(frames[0])), false);
    // Ignore the expected errors: the browser logs one for each cross-origin `postMessage` that it blocks.
    visitor.faults = visitor.faults.filter(fault => !fault.includes("other.localhost"));
  });

  it("still serves /caucus.js for pages with their own UI", async () => {
    const page = await visit("");
    assert.equal(
      await page.evaluate(async url => typeof (await import(url)).CaucusClient, `${club.base}/caucus.js`),
      "function",
    );
  });
});
