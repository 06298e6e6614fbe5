// A list whose rows the node sends in pages, with a button for the next page.

import { StaleGuard } from "../client/stale_guard.js";
import { isolate, t } from "../i18n/i18n.js";
import { problemLine, textButton } from "./dialog.js";
import { h } from "./dom.js";
import { WindowedList } from "./windowed_list.js";

/** A page may be empty and still have a next one. One click reads this many. */
const EMPTY_PAGES_MAX = 10;
const TYPING_PAUSE_MS = 150;

export class PagedList {
  #options;
  #next;
  #guard = new StaleGuard();
  #timer = null;
  #problem = problemLine();
  #status = h("p", { class: "hint", role: "status" });
  #more = textButton(t("Show more"), () => this.#load(this.#next));
  #list;

  /** `load(after)` resolves with {items, next?}. `rowOf(item)` returns an `li`.
   * `empty`: the text for no rows. Call `reload` to begin. */
  constructor(options) {
    this.#options = options;
    const list = h("ul", { class: "records", "aria-label": options.label });
    this.#list = new WindowedList(list, {
      rowOf: item => ({ version: "", build: () => options.rowOf(item) }),
    });
    this.#more.hidden = true;
    this.element = h(
      "div",
      { class: "paged-list", tabindex: -1 },
      this.#problem.element,
      list,
      this.#status,
      this.#more,
    );
  }

  get items() {
    return this.#list.items;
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
    this.#list.draw(change(this.#list.items));
    this.#more.hidden = this.#next === undefined;
    this.#status.textContent = this.#list.items.length === 0 && this.#more.hidden ? this.#options.empty : "";
    if (hadFocus && !hasFocus()) this.element.focus({ preventScroll: true });
  }

  #load(after) {
    const request = async isCurrent => {
      let page = { items: [], next: after };
      for (let i = 0; i < EMPTY_PAGES_MAX && isCurrent(); ++i) {
        page = await this.#options.load(page.next);
        if (page.items.length > 0 || page.next === undefined) break;
      }
      return page;
    };
    return this.attempt(async () => {
      await this.#guard.runLatest(request, page => {
        this.#next = page.next;
        this.update(items => (after ? [...items, ...page.items] : page.items));
      });
    });
  }
}

/** The two lines of a row. `details` are joined; empty ones are left out. */
export function recordText(title, ...details) {
  return h(
    "span",
    { class: "person-text" },
    h("strong", {}, title),
    h("span", {}, details.filter(Boolean).map(isolate).join(" · ")),
  );
}
