// Finds people by a few letters: at once among those whom the page knows, and a
// moment later in the node's directory.

import { StaleGuard } from "../client/stale_guard.js";
import { suggestions } from "../ui/mentions.js";

const TYPING_PAUSE_MS = 100;
const FRESH_MS = 30_000;
/** No name and no id is longer. */
const TEXT_MAX = 64;

export class PeopleSearch {
  #store;
  #redraw;
  #guard = new StaleGuard();
  #timer = null;
  /** The newest question: {text, conv, at, answer?}. */
  #query = null;
  /** The people of the last answer. They fill the time until the next one. */
  #found = [];

  /** `redraw()`: the node has answered, so call `find` again. */
  constructor(store, redraw) {
    this.#store = store;
    this.#redraw = redraw;
  }

  /** Whether the last `find` has seen everybody who matches. */
  get isComplete() {
    return this.#query?.answer?.more === false && this.#store.client.hello.directory === "all";
  }

  /** Returns the ids that are known now, the best first. With `conv`, only its
   * members. `skip(id)` leaves people out. `asAuthors`: also the user, and disabled people. */
  find(typed, { conv, asAuthors = false, skip = () => false, limit = 6 } = {}) {
    const store = this.#store;
    const text = typed.trim().replace(/^@/, "");
    this.#askSoon(text, conv, asAuthors);
    const known = conv ? (store.membersOf(conv)?.keys() ?? []) : store.knownPeople();
    const isWanted = user => (asAuthors || user !== store.me) && !skip(user);
    const matching = users => suggestions(text, [...users].filter(isWanted), user => store.profiles.get(user).name);
    const found = this.#query.answer ? this.#found.filter(isWanted) : matching(this.#found);
    const familiar = matching(known).filter(user => !this.isComplete || found.includes(user));
    return [...new Set([...found.filter(user => user === text), ...familiar, ...found])].slice(0, limit);
  }

  /** Forgets the node's answer. */
  reset() {
    clearTimeout(this.#timer);
    this.#guard.cancel();
    this.#query = null;
    this.#found = [];
  }

  #askSoon(text, conv, asAuthors) {
    const at = performance.now();
    if (conv !== this.#query?.conv) this.reset();
    if (text === this.#query?.text && at - this.#query.at < FRESH_MS) return;
    const query = (this.#query = { text, conv, at, asAuthors });
    const { directory } = this.#store.client.hello;
    const knowsMore = conv ? this.#store.hasMoreMembers(conv) : directory !== "off" && this.#store.may("find");
    clearTimeout(this.#timer);
    this.#guard.cancel();
    if (directory && knowsMore && text.length <= TEXT_MAX)
      this.#timer = setTimeout(() => this.#ask(query), TYPING_PAUSE_MS);
  }

  #ask(query) {
    const fields = { text: query.text || undefined, conv: query.conv, with_disabled: query.asAuthors || undefined };
    // If the search fails, cached users and exact ids can still be selected.
    const request = () => this.#store.profiles.search(fields).catch(() => null);
    this.#guard.run(request, answer => {
      if (!answer) return;
      query.answer = answer;
      this.#found = answer.profiles.map(({ user }) => user);
      this.#redraw();
    });
  }
}
