// The login page: links to groups, activation links, registration, and a proxy that
// serves the node under a path. In Chromium with a fake node.

import assert from "node:assert/strict";
import { after, before, beforeEach, describe, it } from "node:test";

import { FakeNode } from "../support/fake_node.mjs";
import { arriveAt } from "../support/fake_page.mjs";
import { chromiumIsHere, launchBrowser, PASSWORD } from "../support/user.mjs";

const LIMIT_MS = 600_000;
const REGISTER = "**/api/v1/register";

let browser;
let node;
let group;
/** The registrations that the node received. */
let registered;

/** Opens the web client for Anna, who is not logged in. */
async function knock({ registration = "open", ...options } = {}) {
  const anna = await arriveAt(node, browser, {
    ...options,
    loggedIn: false,
    before: async page => {
      await page.route(REGISTER, route => {
        if (route.request().method() === "GET") return route.fulfill({ json: { registration } });
        registered.push(route.request().postDataJSON());
        return route.fulfill({ status: 201, json: { user: "anna" } });
      });
      await page.route("**/api/v1/login", route =>
        route.fulfill({
          json: {
            user: "anna",
            token: "good",
            expires_ms: Date.now() + 1e9,
          },
        }),
      );
    },
  });
  return anna;
}

describe("the login page", {
  skip: chromiumIsHere() ? false : "needs Chromium",
}, () => {
  before(async () => {
    browser = await launchBrowser();
  });
  after(() => browser?.close());
  beforeEach(() => {
    registered = [];
    node = new FakeNode();
    group = node.addConversation("g:a b/c", 0, { kind: "group", title: "Lunch" });
    group.users = new Map([["ben", "owner"]]);
    group.say("ben", "When?");
  });

  /** Hides the group in Anna's conversation list until she has joined it. */
  function hideGroup() {
    node.intercept = ({ op, rid }, socket) => {
      if (op === "conv.join") node.intercept = () => false;
      return op === "conv.list" && (socket.say({ re: rid, ok: { conversations: [] } }), true);
    };
  }

  for (const way of ["logs in", "registers"])
    it(`leads a user who ${way} to the group in the link`, { timeout: LIMIT_MS }, async () => {
      hideGroup();
      const anna = await knock({ hash: "#/c/g%3Aa%20b%2Fc" });
      if (way === "registers") await anna.page.getByRole("tab", { name: "Register" }).click();
      await anna.logIn(PASSWORD);
      await anna.page.getByRole("button", { name: "Join", exact: true }).filter({ visible: true }).click();
      await anna.sees("When?");
      await anna.leave();
    });

  it("reports a link that leads nowhere or is invalid", { timeout: LIMIT_MS }, async () => {
    const anna = await knock({ hash: "#/c/d%3Aben%3Aclara" });
    await anna.logIn(PASSWORD);
    await anna.page.getByText("The link may be invalid or out of date.").waitFor();
    assert.equal(await anna.page.getByRole("button", { name: "Join" }).filter({ visible: true }).count(), 0);
    await anna.page.goto(`${anna.page.url().split("#")[0]}#/c/%`);
    await anna.page.reload();
    await anna.page.getByText("Your conversations").waitFor();
    await anna.leave();
  });

  it("accepts an activation link that is opened, or typed by the user", { timeout: LIMIT_MS }, async () => {
    const claims = Buffer.from('{"sub":"anna"}').toString("base64url");
    const token = `head.${claims}.sign-ature_`;
    for (const hash of [`#activation=${token}`, ""]) {
      const anna = await knock({ registration: "invite", hash });
      const { page } = anna;
      if (!hash) await page.getByRole("tab", { name: "Register" }).click();
      await page.getByText(hash ? "Activate your account" : "You need an activation link").waitFor();
      assert.equal(await page.getByLabel("Activation link").count(), hash ? 0 : 1);
      if (hash) assert.equal(await page.getByLabel("Username").inputValue(), "anna");
      else await page.getByLabel("Activation link").fill(` https://chat.example/#activation=${token} `);
      await anna.logIn(PASSWORD);
      assert.deepEqual(registered.pop(), { user: "anna", password: PASSWORD, activation: token });
      assert.equal(new URL(page.url()).hash, "");
      await anna.leave();
    }
  });

  it("says if nobody can register", { timeout: LIMIT_MS }, async () => {
    const anna = await knock({ registration: "closed" });
    const { page } = anna;
    await page.getByRole("tab", { name: "Register" }).click();
    await page.getByText("Ask the server operator for an account.").waitFor();
    assert.equal(await page.locator("form").filter({ visible: true }).count(), 0);
    await page.getByRole("tab", { name: "Log in" }).click();
    await anna.logIn(PASSWORD);
    await anna.leave();
  });

  it("works behind any path of a proxy", { timeout: LIMIT_MS }, async () => {
    const path = "/some/chat/";
    const anna = await knock({ path });
    const outside = [];
    anna.page.on("request", request => {
      const { pathname } = new URL(request.url());
      if (!pathname.startsWith(path)) outside.push(pathname);
    });
    await anna.page.reload();
    await anna.logIn(PASSWORD);
    await anna.open("Lunch");
    await anna.sees("When?");
    assert.deepEqual(
      node.opened.map(url => new URL(url).pathname),
      [`${path}ws`],
    );
    const kept = await anna.page.evaluate(() => Object.keys(localStorage));
    assert.ok(
      kept.every(key => key.endsWith(" /some/chat")),
      kept.join(),
    );
    await anna.page.goto(`${new URL(path, anna.page.url())}cluster.html`);
    await anna.page.getByText("For operators of this cluster.").waitFor();
    assert.deepEqual(outside, []);
    await anna.leave();
  });
});
