// A page object: the actions and observations of one user of the web client.

import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { createRequire } from "node:module";

// Uses `require`, because `import` would make Node.js scan megabytes of CommonJS code for exports.
const { chromium } = createRequire(import.meta.url)("playwright-core");

export const PASSWORD = "correct horse 9";
/** The timeout for one step, generous enough for a busy machine. */
const WITHIN_MS = 60_000;
const SCREENSHOTS = new URL("../../../docs/screenshots/", import.meta.url);
// Prefer the headless shell, which has no browser UI and needs less CPU.
const CHROMIUM = [process.env.CHROMIUM, "/usr/bin/chromium-headless-shell", "/usr/bin/chromium"].find(
  path => path && existsSync(path),
);

/** Disables Chromium's background network traffic. The last two flags save CPU: they turn two
 * helper processes into threads. */
const FLAGS = [
  "--headless",
  "--no-sandbox",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
  "--use-fake-device-for-media-stream",
  "--use-fake-ui-for-media-stream",
  "--in-process-gpu",
  "--enable-features=NetworkServiceInProcess2",
];

export const DESK = { width: 1280, height: 800 };
export const PHONE = { width: 390, height: 844 };

export function chromiumIsHere() {
  return CHROMIUM !== undefined;
}

/** Launches Chromium, and retries once, because Chromium occasionally crashes on startup, before it
 * loads any page. */
export function launchBrowser() {
  const launch = () => chromium.launch({ executablePath: CHROMIUM, args: FLAGS });
  return launch().catch(error => {
    console.error(`Chromium did not start: ${error.message}`);
    return launch();
  });
}

/** Returns whether a console error should fail the test. Network errors do not, because tests drop
 * connections on purpose. */
function serious(text) {
  return !/WebSocket connection|Failed to load resource|ERR_/.test(text);
}

export class User {
  faults = [];

  /** Opens `url` in a new browser context. `before(page)` runs before the page loads. */
  static async arrive(browser, url, name, { before, ...options } = {}) {
    const user = new User();
    user.name = name;
    // Disable animations, which are expensive without a GPU and delay each click. Block service
    // workers, which would hide requests from `page.route`.
    user.context = await browser.newContext({
      viewport: DESK,
      reducedMotion: "reduce",
      serviceWorkers: "block",
      ...options,
    });
    user.context.setDefaultTimeout(WITHIN_MS);
    user.page = await user.context.newPage();
    user.page.on("pageerror", error => user.faults.push(error.stack));
    user.page.on("console", message => {
      if (message.type() === "error" && serious(message.text())) user.faults.push(message.text());
    });
    await before?.(user.page);
    await user.page.goto(url);
    return user;
  }

  /** Returns the stored token, after replacing it with `next` if that is given. */
  storedToken(next) {
    return this.page.evaluate(token => {
      const key = Object.keys(localStorage).find(name => name.includes("session"));
      const session = { ...JSON.parse(localStorage[key]), ...(token && { token }) };
      localStorage[key] = JSON.stringify(session);
      return session.token;
    }, next);
  }

  async register() {
    await this.page.getByRole("tab", { name: "Register" }).click();
    await this.logIn();
  }

  /** Fills in the form for a new account, with the username that it suggests. */
  async createAccount(displayName) {
    await this.page.getByLabel("Your name").fill(displayName);
    await this.page.getByLabel("Password", { exact: true }).fill(PASSWORD);
    await this.page.keyboard.press("Enter");
    await this.connected();
  }

  async logIn(password = PASSWORD) {
    await this.knock(password);
    await this.connected();
  }

  /** Fills in the login form and sends it. The login may fail. */
  async knock(password) {
    await this.page.getByLabel("Username").fill(this.name);
    if ((await this.page.locator("#name[required]").count()) > 0)
      await this.page.getByLabel("Your name").fill(this.name);
    await this.page.getByLabel("Password", { exact: true }).fill(password);
    await this.page.locator("form .primary").click();
  }

  async startConversation(users, title) {
    await this.page.locator("#new-conversation").click();
    const dialog = this.page.locator("#new-dialog");
    const field = dialog.getByLabel("People");
    for (const name of users) {
      await field.fill(name);
      await field.press("Enter");
    }
    if (title) {
      const group = dialog.getByLabel("Make it a group");
      if (await group.isVisible()) await group.check();
      await dialog.getByLabel("Group title").fill(title);
    }
    await dialog.locator("button.primary").click();
    await dialog.waitFor({ state: "hidden" });
    await this.page.locator("#composer").waitFor();
  }

  async open(name) {
    await this.row(name).click();
    await this.page.locator(".chat-title", { hasText: name }).waitFor();
  }

  async write(text) {
    await this.page.locator("#composer").fill(text);
    await this.page.locator("#composer").press("Enter");
  }

  /** Types into the composer without sending. */
  async begin(text) {
    await this.page.locator("#composer").pressSequentially(text);
  }

  row(name) {
    return this.page.locator(".row", { hasText: name });
  }

  async sees(text) {
    await this.page.locator(".bubble .text", { hasText: text }).last().waitFor();
  }

  async seesStatus(text) {
    await this.page.locator(".chat-subtitle", { hasText: text }).waitFor();
  }

  /** Waits until the user's message shows the delivery state `state`: waiting, sent, delivered or
   * read. */
  async seesTick(text, state) {
    // Compares only the message's own text. The time comes right after it, so
    // "missed 1" sent at 10:33 would also match "missed 11".
    const words = this.page.locator(".text").and(this.page.getByText(text, { exact: true }));
    await this.page.locator(".message.own", { has: words }).locator(`.tick.${state}`).waitFor();
  }

  // -- messages and actions on them --------------------------------------------

  message(text) {
    const words = this.page.locator(".text").and(this.page.getByText(text, { exact: true }));
    return this.page.locator(".message", { has: words });
  }

  /** Clicks a button beside a message. `action` is the name of the button. */
  async act(text, action) {
    await this.message(text).locator(".bubble").hover();
    await this.page
      .getByRole("toolbar", { name: "Message actions" })
      .getByRole("button", { name: action, exact: true })
      .click();
  }

  /** Adds a reaction. `name` is its name in the palette. */
  async react(text, name) {
    await this.act(text, "React");
    await this.page.getByRole("toolbar", { name: "Reactions" }).getByRole("button", { name, exact: true }).click();
  }

  async edit(text, changed) {
    await this.act(text, "Edit");
    await this.write(changed);
  }

  async delete(text) {
    await this.act(text, "Delete");
    await this.confirm("Delete");
  }

  /** Waits for a reaction. `label` has the emoji, the count and the users, such as "👍 2: ben and
   * clara". */
  async seesReaction(text, label) {
    await this.message(text).getByRole("button", { name: label, exact: true }).waitFor();
  }

  async seesNotice(text) {
    await this.page.locator(".notice").getByText(text, { exact: true }).waitFor();
  }

  // -- the group dialog -------------------------------------------------------

  async openGroup(tab) {
    await this.page.getByRole("button", { name: "Group info" }).click();
    if (tab) await this.page.getByRole("tab", { name: tab }).click();
    return this.page.locator(".group-dialog");
  }

  /** The row of a member in the group's dialog. */
  member(name) {
    return this.page.locator(`.group-dialog [data-user="${name}"]`);
  }

  /** Chooses `item` in the menu of the member with this display name. */
  async manageMember(name, item) {
    await this.page.getByRole("button", { name: `Manage ${name}` }).click();
    await this.page.getByRole("menu").getByText(item, { exact: true }).click();
  }

  async closeGroup() {
    await this.page.locator(".group-dialog").getByRole("button", { name: "Close" }).click();
  }

  /** Clicks `button` in a confirmation dialog. */
  async confirm(button) {
    await this.page.locator(".ask").getByRole("button", { name: button }).click();
  }

  async chooseStatus(text) {
    await this.page.getByTitle("Account and status").click();
    await this.page.getByRole("menuitemradio", { name: text }).click();
  }

  /** Clicks an item in the account menu. */
  async choose(text) {
    await this.page.getByTitle("Account and status").click();
    await this.page.getByRole("menuitem", { name: text, exact: true }).click();
  }

  /** Clicks an item in the settings, then returns to the previous view. */
  async chooseSetting(text) {
    const { hash } = new URL(this.page.url());
    await this.choose("Settings");
    await this.page.locator(".settings-page").getByText(text, { exact: true }).click();
    await this.page.evaluate(previous => location.assign(previous), hash || "#/"); // Back would close its dialog
  }

  async connected() {
    await this.page.locator('.banner[data-state="online"]').waitFor({ state: "attached" });
  }

  async disconnected() {
    await this.page.locator(".banner.shown[data-state]").waitFor();
  }

  texts() {
    return this.page.locator(".bubble .text").allTextContents();
  }

  /** Waits until the messages are exactly these texts, each once and in this
   * order. */
  async seesExactly(expected) {
    try {
      await this.page.waitForFunction(
        texts =>
          !document.querySelector(".tick.waiting") &&
          texts ===
            JSON.stringify([...document.querySelectorAll(".bubble .text")].map(({ textContent }) => textContent)),
        JSON.stringify(expected),
      );
    } catch (error) {
      assert.deepEqual(await this.texts(), expected);
      throw error;
    }
  }

  /** Saves a screenshot in docs/screenshots. */
  async picture(name) {
    await mkdir(SCREENSHOTS, { recursive: true });
    // Moves the mouse away: the message under it would show buttons.
    await this.page.mouse.move(0, 0);
    await this.page.screenshot({
      path: new URL(`${name}.png`, SCREENSHOTS).pathname,
      animations: "disabled",
    });
  }

  async leave() {
    await this.context.close();
    assert.deepEqual(this.faults, [], `${this.name}'s page had faults`);
  }
}

/** Two users register and open their direct conversation, using the forms. */
export async function pairByForms(browser, url, first, second) {
  const [a, b] = await Promise.all([User.arrive(browser, url, first), User.arrive(browser, url, second)]);
  await a.register();
  await b.register();
  // Both users must start the direct conversation, because the other user sees it only after the first message.
  await a.startConversation([second]);
  await b.startConversation([first]);
  return [a, b];
}
