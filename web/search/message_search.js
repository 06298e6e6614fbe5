// The state of a search-as-you-type message search.

import { StaleGuard } from "../client/stale_guard.js";
import { errorText } from "../i18n/errors.js";

const TYPING_PAUSE_MS = 200;
/** A page of results can be empty without being the last. One load reads at most this many pages to find a result. */
const EMPTY_PAGES_MAX = 10;

export class MessageSearch {
  /** The current query, as the fields of a `msg.search` request, or null. */
  query = null;
  /** The results. The previous query's results stay until the first new page arrives. */
  messages = [];
  next;
  isLoading = false;
  isIncomplete = false;
  /** Why the last load has failed, or "". */
  problem = "";
  #client;
  #onChange;
  #timer = null;
  #guard = new StaleGuard();

  constructor(client, onChange) {
    this.#client = client;
    this.#onChange = onChange;
    client.on("entries", event => this.#follow(event));
    for (const name of ["ready", "restarted"]) // search again, because changes may have been missed
      client.on(name, () => this.find(this.query));
  }

  /** Starts a new search after a debounce delay. */
  find(query) {
    clearTimeout(this.#timer);
    this.#guard.cancel();
    Object.assign(this, { query, next: undefined, isLoading: query !== null, isIncomplete: false, problem: "" });
    if (query) this.#timer = setTimeout(() => this.loadMore(), TYPING_PAUSE_MS);
    else this.messages = [];
  }

  async loadMore() {
    const earlier = this.next ? this.messages : [];
    Object.assign(this, { isLoading: true, problem: "" });
    this.#onChange();
    await this.#guard.runLatest(
      isCurrent => this.#nextPage(isCurrent),
      ({ messages, next, problem = "" }) => {
        Object.assign(this, { messages: [...earlier, ...messages], next, isLoading: false, problem });
        this.#onChange();
      },
    );
  }

  async #nextPage(isCurrent) {
    let page = { messages: [], next: this.next };
    for (let i = 0; i < EMPTY_PAGES_MAX; ++i) {
      const before = page.next;
      page = await this.#client
        .searchMessages({ ...this.query, before })
        .catch(error => ({ messages: [], next: before, problem: errorText(error) }));
      if (!isCurrent()) break;
      this.isIncomplete ||= page.incomplete === true;
      if (page.messages.length > 0 || !page.next || page.problem) break;
    }
    return page;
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
