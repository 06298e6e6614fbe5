// The state of a search-as-you-type message search.

import { StaleGuard } from "../client/stale_guard.js";
import { errorText } from "../i18n/errors.js";
import { rememberResults } from "./hits.js";
import { findOperator } from "./operators.js";

const TYPING_PAUSE_MS = 200;
/** A page of results can be empty without being the last. One load reads at most this many pages to find a result. */
const EMPTY_PAGES_MAX = 10;

export class MessageSearch {
  /** The current query, as the fields of a `msg.search` request, or null. Its text may contain operators. */
  query = null;
  /** The result of `resolveOperators` for the query that `messages` belong to. */
  resolved = {};
  /** The results. The previous query's results stay until the first new page arrives. */
  messages = [];
  next;
  isLoading = false;
  isIncomplete = false;
  /** Why the last load has failed, or "". */
  problem = "";
  #store;
  #subscriptions;
  #onChange;
  #timer = null;
  #guard = new StaleGuard();

  constructor(store, onChange) {
    this.#store = store;
    this.#onChange = onChange;
    this.#subscriptions = [
      store.client.on("entries", event => this.#follow(event)),
      // Search again, because changes may have been missed.
      ...["ready", "restarted"].map(name => store.client.on(name, () => this.find(this.query))),
    ];
  }

  /** The results that the user may see. */
  get shown() {
    const { client, blocks } = this.#store;
    return this.messages.filter(
      message => client.conversations.get(message.conv)?.log.firstSeq <= message.seq && !blocks.folds(message),
    );
  }

  stop() {
    this.find(null);
    for (const unsubscribe of this.#subscriptions) unsubscribe();
  }

  /** Starts a new search after a debounce delay. */
  find(query) {
    clearTimeout(this.#timer);
    this.#guard.cancel();
    Object.assign(this, { query, next: undefined, isLoading: query !== null, isIncomplete: false, problem: "" });
    if (query) this.#timer = setTimeout(() => this.loadMore(), TYPING_PAUSE_MS);
    else Object.assign(this, { messages: [], resolved: {} });
  }

  async loadMore() {
    const earlier = this.next ? this.messages : [];
    Object.assign(this, { isLoading: true, problem: "" });
    this.#onChange();
    await this.#guard.runLatest(
      isCurrent => this.#nextPage(isCurrent),
      ({ messages, next, resolved, problem = "" }) => {
        Object.assign(this, { messages: [...earlier, ...messages], next, resolved, isLoading: false, problem });
        rememberResults(this.#store, this.messages);
        this.#onChange();
      },
    );
  }

  async #resolve(query) {
    if (findOperator(query.text, () => true))
      return (await import("./resolve.js")).resolveOperators(this.#store, query);
    return { fields: query, readPage: before => this.#store.client.searchMessages({ ...query, before }) };
  }

  async #nextPage(isCurrent) {
    const resolved = this.next
      ? this.resolved
      : await this.#resolve(this.query).catch(error => ({ problem: errorText(error) }));
    let page = { messages: [], next: this.next, problem: resolved.problem };
    for (let i = 0; i < EMPTY_PAGES_MAX && resolved.fields && isCurrent(); ++i) {
      const before = page.next;
      page = await resolved
        .readPage(before)
        .catch(error => ({ messages: [], next: before, problem: errorText(error) }));
      if (!isCurrent()) break;
      this.isIncomplete ||= page.incomplete === true;
      if (page.messages.length > 0 || !page.next || page.problem) break;
    }
    // A result is shown only once its conversation is loaded. The SDK retries temporary failures.
    if (isCurrent()) await Promise.allSettled(page.messages.map(({ conv }) => this.#store.client.known(conv)));
    return { ...page, resolved };
  }

  /** Removes edited or deleted messages from the results and repeats the search, so that their old text disappears. */
  #follow({ conversation, entries, changed }) {
    const seqs = new Set([
      ...changed.map(({ seq }) => seq),
      ...entries.filter(({ ev }) => ["message.edited", "message.deleted"].includes(ev)).map(({ target }) => target),
    ]);
    const kept = this.messages.filter(({ conv, seq }) => conv !== conversation.conv || !seqs.has(seq));
    if (kept.length === this.messages.length) return;
    this.messages = kept;
    this.find(this.query);
    this.#onChange();
  }
}
