// Runs tests with a real node and pages in Chromium. Both are started
// once for each file, and each test has its own users.

import { after, before, beforeEach, describe } from "node:test";

import { Caucusd } from "./caucusd.mjs";
import { launch_browser, pair, Person } from "./person.mjs";

const { CAUCUSD } = process.env;
/** The time limit of one test, for a machine that is busy or stalls. */
export const LIMIT_MS = 600_000;

class World {
  node;
  browser;
  #round = 0;

  async begin() {
    this.node = await Caucusd.start(CAUCUSD);
    this.browser = await launch_browser();
  }

  async end() {
    await this.browser?.close();
    await this.node?.stop();
  }

  next_round() {
    ++this.#round;
  }

  /** Returns a name that no other test of the file uses. */
  name(name) {
    return `${name}${this.#round}`;
  }

  /** Registers these users, each at their own page. */
  async people(...names) {
    const all = await Promise.all(names.map(
      name => Person.arrive(this.browser, this.node.url, this.name(name))));
    for (const person of all)
      await person.register();
    return all;
  }

  /** Two users who both have their direct conversation open. */
  pair(first, second, options = {}) {
    return pair(this.browser, this.node.url, this.name(first),
                this.name(second), options);
  }

  /** Closes the pages of these users. Fails if one of them had an error. */
  async leave(...people) {
    for (const person of people)
      await person.leave();
  }
}

/** Like `describe`, for `tests(world)` that need a node and a browser. */
export function with_node(title, tests) {
  const world = new World();
  describe(title, {
    skip: CAUCUSD ? false : "set CAUCUSD to the path of the binary",
  }, () => {
    before(() => world.begin());
    after(() => world.end());
    beforeEach(() => world.next_round());
    tests(world);
  });
}
