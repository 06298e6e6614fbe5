// Runs tests with a real node and pages in Chromium. Both are started
// once for each file, and each test has its own users.

import assert from "node:assert/strict";
import { after, before, beforeEach, describe } from "node:test";

import { Client } from "../../process/lib/client.mjs";
import { fetch } from "../../process/lib/contract/contract_http.mjs";
import { Node } from "../../process/lib/node.mjs";
import { DESK, launchBrowser, PASSWORD, User } from "./user.mjs";

/** The time limit of one test. It is generous, because a busy machine may stall. */
export const LIMIT_MS = 600_000;

/** Runs in the browser at each load. Stores the session only on the first load, because the user
 * may log out. */
export function storeSessionOnce(session) {
  if (location.href === "about:blank" || sessionStorage.hasArrived) return;
  localStorage.setItem("caucus.session", JSON.stringify(session));
  sessionStorage.hasArrived = true;
}

class Scene {
  node;
  browser;
  #round = 0;

  async begin(args, wrap) {
    this.node = await Node.start({ args, wrap });
    this.browser = await launchBrowser();
  }

  async end() {
    await this.browser?.close();
    await this.node?.remove();
  }

  nextRound() {
    ++this.#round;
  }

  /** Returns a name that no other test of the file uses. */
  name(name) {
    return `${name}${this.#round}`;
  }

  /** Registers users, and opens a logged-in web client for each. */
  async users(...names) {
    const sessions = await this.#register(names);
    return Promise.all(sessions.map(session => this.#arrive(session)));
  }

  /** Two new users who both have their direct conversation open. */
  async pair(first, second, { viewport } = {}) {
    const sessions = await this.#register([first, second]);
    return Promise.all(
      sessions.map(async (session, i) => {
        // Create the direct conversation as each user, because the other user sees it only after the
        // first message.
        const client = await Client.open(this.node, session);
        const { conv } = await client.ask("conv.create", { kind: "direct", members: [sessions[1 - i].user] });
        await client.close();
        const user = await this.#arrive(session, `#/c/${encodeURIComponent(conv)}`, viewport);
        await user.page.locator("#composer").waitFor();
        return user;
      }),
    );
  }

  /** Closes the browser tabs of these users. Fails if any tab logged an error. */
  async leave(...users) {
    for (const user of users) await user.leave();
  }

  /** Registers the users through the REST API and returns their sessions. The web client's forms
   * would take as much CPU as a short test, and are tested separately. */
  #register(names) {
    return Promise.all(
      names.map(async name => {
        const credentials = { user: this.name(name), password: PASSWORD };
        await this.#post("register", credentials);
        return this.#post("login", credentials);
      }),
    );
  }

  async #post(path, fields) {
    const reply = await fetch(`${this.node.url}api/v1/${path}`, { method: "POST", body: JSON.stringify(fields) });
    assert.ok(reply.ok, `${path} answered ${reply.status}`);
    return reply.json();
  }

  async #arrive(session, hash = "", viewport = DESK) {
    const before = page => page.addInitScript(storeSessionOnce, session);
    const user = await User.arrive(this.browser, this.node.url + hash, session.user, { viewport, before });
    await user.connected();
    return user;
  }
}

/**
 * Like `describe`, but passes `tests` a fixture with a browser and a node. See the class `Node` for
 * `args` and `wrap`.
 */
export function withNode(title, tests, args, wrap) {
  const scene = new Scene();
  describe(title, () => {
    before(() => scene.begin(args, wrap));
    after(() => scene.end());
    beforeEach(() => scene.nextRound());
    tests(scene);
  });
}
