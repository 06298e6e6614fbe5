// Type-ahead user search. Matches cached users immediately, then adds results from the server's directory.

import { StaleGuard } from "../client/stale_guard.js";
import { suggestions } from "../ui/mentions.js";

const TYPING_PAUSE_MS = 100;
/** With this many results from the directory, the user has to type more before guests are looked up. */
const ENOUGH_RESULTS = 5;
const FRESH_MS = 30_000;
/** The maximum length of a display name or user id. */
const TEXT_MAX = 64;

export class UserSearch {
  #store;
  #redraw;
  #withGuests;
  #guard = new StaleGuard();
  #timer = null;
  /** The latest query: {text, conv, at, response?}. */
  #query = null;
  /** The user ids from the latest response. They are reused until the next response arrives. */
  #found = [];

  /**
   * `redraw()` is called when results arrive from the server, and should call `find` again. With `withGuests`, an admin
   * also finds guests, whom the directory hides.
   */
  constructor(store, redraw, { withGuests = false } = {}) {
    this.#withGuests = withGuests;
    this.#store = store;
    this.#redraw = redraw;
  }

  /** Whether the results of the last `find` cover every matching user on the server. */
  get isComplete() {
    return this.#query?.response?.more === false && this.#store.client.hello.directory === "all";
  }

  /** Whether the last `find` for a conversation has searched all of its members. */
  get coversMembers() {
    const { conv, response } = this.#query;
    return this.#store.membersOf(conv) !== undefined && (!this.#store.hasMoreMembers(conv) || response !== undefined);
  }

  /**
   * Returns the matching user ids known so far, best match first. `conv` restricts the search to its members, and
   * `skip(id)` excludes users. `asAuthors` includes the current user and disabled accounts. `listsOlder` allows
   * loading all conversations, to match the peers of older direct conversations.
   */
  find(typed, { conv, asAuthors = false, listsOlder = !conv, skip = () => false, limit = 6 } = {}) {
    const store = this.#store;
    const text = typed.trim().replace(/^@/, "");
    this.#askSoon(text, conv, asAuthors);
    // The full directory has every match, so the users that the client could match itself matter only if the response
    // is truncated. Loading them all takes many requests.
    const reliesOnDirectory =
      text && !conv && store.client.hello.directory === "all" && store.may("find") && !this.#query.response?.more;
    if (!conv && !reliesOnDirectory) store.wantContacts();
    if (text && listsOlder && !reliesOnDirectory) store.loadAllConversations();
    const nameOf = user => (reliesOnDirectory ? store.profiles.loadedNameOf(user) : store.profiles.get(user).name);
    const known = conv ? (store.membersOf(conv)?.keys() ?? []) : store.knownUsers();
    const isWanted = user => (asAuthors || user !== store.me) && !skip(user);
    const matching = users => suggestions(text, [...users].filter(isWanted), nameOf);
    const found = this.#query.response ? this.#found.filter(isWanted) : matching(this.#found);
    const isListed = user => found.includes(user) || store.profiles.get(user).guest;
    const familiar = matching(known).filter(user => !this.isComplete || isListed(user));
    return [...new Set([...found.filter(user => user === text), ...familiar, ...found])].slice(0, limit);
  }

  /** Cancels any pending search and clears the results. */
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

  async #search(fields) {
    const { client, profiles } = this.#store;
    const response = await profiles.search(fields);
    const { role, directory } = client.hello;
    const mayLackGuests = this.#withGuests && role === "admin" && directory === "all" && fields.text && !fields.conv;
    if (!mayLackGuests || response.profiles.length >= ENOUGH_RESULTS) return response;
    const { users = [], next } = await client.request("user.list", { text: fields.text }).catch(() => ({}));
    const guests = users.filter(({ guest, disabled }) => guest && !disabled);
    return { profiles: [...response.profiles, ...guests], more: response.more || Boolean(next) };
  }

  #ask(query) {
    const fields = { text: query.text || undefined, conv: query.conv, with_disabled: query.asAuthors || undefined };
    // If the search fails, cached users and exact ids can still be selected.
    const request = () => this.#search(fields).catch(() => null);
    this.#guard.run(request, response => {
      if (!response) return;
      query.response = response;
      this.#found = response.profiles.map(({ user }) => user);
      this.#redraw();
    });
  }
}
