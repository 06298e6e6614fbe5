// A paginated list with a "Show more" button.

import { StaleGuard } from "../client/stale_guard.js";
import { isolate, t } from "../i18n/i18n.js";
import { problemLine, textButton } from "./dialog.js";
import { h } from "./dom.js";
import { WindowedList } from "./windowed_list.js";

/** A page of results can be empty without being the last. One load reads at most this many pages to find an item. */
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

  /**
   * Options: `load(after)` resolves with {items, next?}, `rowOf(item)` returns an `li`, and `empty` is the empty-state
   * text. Call `reload` to load the first page.
   */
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

  /** Replaces the items with `change(items)`. An item is re-rendered only if it is a new object. */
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
    if (this.items.length === 0) this.#status.textContent ||= t("Loading…");
    return this.attempt(async () => {
      try {
        await this.#guard.runLatest(request, page => {
          this.#next = page.next;
          this.update(items => (after ? [...items, ...page.items] : page.items));
        });
      } catch (error) {
        this.#status.textContent = "";
        throw error;
      }
    });
  }
}

/** Renders a row's title, with the non-empty `details` joined on a second line. */
export function recordText(title, ...details) {
  return h(
    "span",
    { class: "person-text" },
    h("strong", {}, title),
    h("span", {}, details.filter(Boolean).map(isolate).join(" · ")),
  );
}
