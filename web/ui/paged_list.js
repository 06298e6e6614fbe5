// A list whose rows the node sends in pages, with a button for the next page.

import { problemLine, textButton } from "./dialog.js";
import { h, reconcile } from "./dom.js";

/** A page may be empty and still have a next one. One click reads this many. */
const EMPTY_PAGES_MAX = 10;
const TYPING_PAUSE_MS = 150;

export class PagedList {
  #options;
  #items = [];
  #next;
  /** Only the newest load may show its answer. */
  #turn = 0;
  #timer = null;
  #problem = problemLine();
  #status = h("p", { class: "hint", role: "status" });
  #more = textButton("Show more", () => this.#load(this.#next));
  #list;

  /** `load(after)` resolves with {items, next?}. `rowOf(item)` returns an `li`.
   * `empty`: the text for no rows. Call `reload` to begin. */
  constructor(options) {
    this.#options = options;
    this.#list = h("ul", { class: "records", "aria-label": options.label });
    this.#more.hidden = true;
    this.element = h("div", { class: "paged-list", tabindex: -1 },
      this.#problem.element, this.#list, this.#status, this.#more);
  }

  reload() {
    return this.#load();
  }

  /** Reloads once the user pauses typing. */
  reloadSoon() {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.reload(), TYPING_PAUSE_MS);
  }

  /** Runs an action, and shows its error above the list. */
  attempt(action) {
    return this.#problem.attempt(action);
  }

  /** Shows `change(items)`. A changed item must be a new object. */
  update(change) {
    const hasFocus = () => this.element.contains(document.activeElement);
    const hadFocus = hasFocus();
    this.#items = change(this.#items);
    reconcile(this.#list, this.#items.map(item => (
      { key: item, version: "", build: () => this.#options.rowOf(item) })));
    this.#more.hidden = this.#next === undefined;
    this.#status.textContent = this.#items.length === 0 && this.#more.hidden
      ? this.#options.empty : "";
    if (hadFocus && !hasFocus())
      this.element.focus({ preventScroll: true });
  }

  #load(after) {
    const turn = ++this.#turn;
    return this.attempt(async () => {
      let page = { items: [], next: after };
      for (let i = 0; i < EMPTY_PAGES_MAX; ++i) {
        page = await this.#options.load(page.next);
        if (turn !== this.#turn)
          return;
        if (page.items.length > 0 || page.next === undefined)
          break;
      }
      this.#next = page.next;
      this.update(items => after ? [...items, ...page.items] : page.items);
    });
  }
}

/** The two lines of a row. `details` are joined; empty ones are left out. */
export function recordText(title, ...details) {
  return h("span", { class: "person-text" }, h("strong", {}, title),
           h("span", {}, details.filter(Boolean).join(" · ")));
}
