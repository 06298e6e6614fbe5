// A virtualised list: renders only the rows near the viewport, and replaces the others with padding
// (docs/internals/decisions/0059-web-client.md).

import { reconcile } from "./dom.js";

const ROWS_MAX = 100;
/** Above this many DOM elements, fewer rows are rendered, but always the visible ones and a few extra. */
const ELEMENTS_MAX = 1500;
const SPARE_ROWS_MIN = 4;

const clamp = (value, least, most) => Math.max(least, Math.min(most, value));

/** Returns the nearest scrollable ancestor of `node`, or the document. */
function scrollAreaOf(node) {
  const parent = node.parentElement ?? node.parentNode.host;
  if (!parent) return document;
  return /auto|scroll/.test(getComputedStyle(parent).overflowY) ? parent : scrollAreaOf(parent);
}

export class WindowedList {
  #list;
  #options;
  #area = null;
  #items = [];
  /** The index range of the rendered items is [start, end). */
  #start = 0;
  #end = 0;
  #size = ROWS_MAX;
  /** The estimated height of an unrendered row, and the top padding, in CSS pixels. */
  #rowHeight = 48;
  #above = 0;

  /**
   * Options:
   * - `keyOf(item)`: defaults to the item itself.
   * - `rowOf(item)`: returns {version, build, fallback?} for `reconcile`.
   * - `onDraw()`: called after each render.
   * - `isHistory`: the items are a window of a longer list, and older items get prepended.
   */
  constructor(list, options) {
    this.#list = list;
    this.#options = { keyOf: item => item, ...options };
    list.style.overflowAnchor = "none";
    // Measure again when the list becomes visible, in case it was rendered while hidden.
    new IntersectionObserver(this.followView).observe(list);
  }

  get items() {
    return this.#items;
  }

  /** The items that are at least partly in view. */
  get inView() {
    return this.#measure()?.rows.map(({ index }) => this.#items[index]) ?? [];
  }

  /** Returns a row's DOM node, or undefined if the row is not rendered. */
  nodeOf(key) {
    return this.#list.knownRows?.get(key)?.node;
  }

  /** Renders `items`, keeping the visible rows at the same position on screen. */
  draw(items) {
    const view = this.#measure();
    const anchor = view && this.#findAnchor(view, items);
    this.#items = items;
    if (!view) return this.#drawRange((this.#start + this.#end) >> 1, 0);
    this.#drawRange(view.first + (anchor?.shift ?? 0), view.count, anchor);
    if (view.isAtEnd && view.rows.length === 0) this.#scroller.scrollTop = this.#scroller.scrollHeight;
  }

  /** Renders the rows around `key` and returns its node. The caller must scroll to that node. */
  drawAround(key, items = this.#items) {
    const count = this.#measure()?.count ?? 1;
    this.#items = items;
    this.#drawRange(this.#indexOf(key, items) - (count >> 1), count);
    return this.nodeOf(key);
  }

  /** Shifts the rendered range when the viewport approaches either end of it. */
  followView = () => {
    if (!this.#list.isConnected) return this.#area?.removeEventListener("scroll", this.followView);
    const view = this.#measure();
    if (!view) return;
    const spare = Math.max(1, (this.#end - this.#start - view.count) >> 2);
    if (
      Math.max(0, view.first - spare) < this.#start ||
      Math.min(this.#items.length, view.first + view.count + spare) > this.#end
    ) {
      this.#size = Math.min(ROWS_MAX, 2 * this.#size);
      this.draw(this.#items);
    }
  };

  get #scroller() {
    return this.#area.scrollingElement ?? this.#area;
  }

  #indexOf(key, items) {
    return items.findIndex(item => this.#options.keyOf(item) === key);
  }

  /**
   * Measures the viewport, or returns null if the list is hidden. `rows` are the visible rendered rows. `first` and
   * `count` give the range of items that fills the viewport, estimated where it currently shows padding.
   */
  #measure() {
    if (this.#list.getClientRects().length === 0) return null;
    this.#area = scrollAreaOf(this.#list);
    this.#area.addEventListener("scroll", this.followView);
    const scroller = this.#scroller;
    const view = this.#area.getBoundingClientRect?.() ?? new DOMRect(0, 0, innerWidth, innerHeight);
    const rows = this.#items.slice(this.#start, this.#end).flatMap((item, i) => {
      const key = this.#options.keyOf(item);
      const { top, bottom } = this.nodeOf(key).getBoundingClientRect();
      return bottom > view.top && top < view.bottom ? { key, top, bottom, index: this.#start + i } : [];
    });
    const emptyHeight = Math.max(0, view.height - (rows.at(-1)?.bottom - rows[0]?.top || 0));
    return {
      rows,
      first: rows[0]?.index ?? this.#guessIndexAt(view.top),
      count: rows.length + Math.ceil(emptyHeight / this.#rowHeight),
      isAtEnd: scroller.scrollTop > Math.max(0, scroller.scrollHeight - scroller.clientHeight - 1),
    };
  }

  #guessIndexAt(y) {
    const { top, height } = this.#list.getBoundingClientRect();
    return Math.floor(clamp((y - top) / (height || 1), 0, 1) * this.#items.length);
  }

  /**
   * Picks the scroll anchor: the first visible row that moves together with its predecessor, so that the viewport does
   * not follow a single reordered row. Returns {key, top, shift}, where `shift` is the change in its index.
   */
  #findAnchor({ rows, first }, items) {
    if (first === 0 && !this.#options.isHistory) return null;
    let previous = null;
    for (const row of rows) {
      const index = this.#indexOf(row.key, items);
      if (index < 0) continue;
      const anchor = { ...row, shift: index - row.index };
      if (anchor.shift === previous?.shift) return anchor;
      previous = anchor;
    }
    return previous;
  }

  #drawRange(first, count, anchor) {
    const { activeElement: focused } = this.#list.getRootNode();
    const [focusedKey, focusedRow] =
      [...(this.#list.knownRows ?? [])].find(([, { node }]) => node.contains(focused)) ?? [];
    if (this.#items.length === 0) this.#size = ROWS_MAX;
    this.#drawRows(first, count);
    while (this.#size > count + SPARE_ROWS_MIN && this.#list.getElementsByTagName("*").length > ELEMENTS_MAX) {
      this.#size = Math.floor(this.#size * 0.75);
      this.#drawRows(first, count);
    }
    this.#pad(this.#start * this.#rowHeight);
    if (this.#start === 0 || anchor)
      // Re-estimate the row height only at the top of the list, or if a visible row (`anchor`) can be held in place.
      // Otherwise the new estimate would shift the content.
      this.#guessRowHeight();
    if (anchor && this.nodeOf(anchor.key)) this.#restore(anchor);
    if (focusedRow && !focused.matches(":focus")) this.#refocus(focused, focusedRow.node, this.nodeOf(focusedKey));
    this.#options.onDraw?.();
  }

  #drawRows(first, count) {
    const { keyOf, rowOf, isHistory } = this.#options;
    const { length } = this.#items;
    const size = Math.max(this.#size, Math.min(ROWS_MAX, count + SPARE_ROWS_MIN));
    this.#start = clamp(first - ((size - count) >> 1), 0, length - size);
    this.#end = Math.min(length, this.#start + size);
    reconcile(
      this.#list,
      this.#items.slice(this.#start, this.#end).map(item => ({ ...rowOf(item), key: keyOf(item) })),
    );
    if (!isHistory)
      [...this.#list.children].forEach((node, i) =>
        Object.assign(node, { ariaPosInSet: this.#start + i + 1, ariaSetSize: length }),
      );
  }

  #guessRowHeight() {
    const { firstChild, lastChild } = this.#list;
    const height = lastChild?.getBoundingClientRect().bottom - firstChild?.getBoundingClientRect().top;
    if (height > 0) this.#rowHeight = height / (this.#end - this.#start);
    this.#pad(this.#start * this.#rowHeight);
  }

  #pad(above) {
    const below = (this.#items.length - this.#end) * this.#rowHeight;
    this.#above = above;
    this.#list.style.paddingBlock = `${above}px ${below}px`;
  }

  /**
   * Moves a row back to its screen position from before the render. Adjusts the list's top padding if possible,
   * because setting `scrollTop` stops momentum scrolling on iOS.
   */
  #restore({ key, top }) {
    const findDrift = () => this.nodeOf(key).getBoundingClientRect().top - top;
    const drift = findDrift();
    if (Math.abs(drift) < this.#above / 2) this.#pad(this.#above - drift);
    if (Math.abs(findDrift()) >= 0.5) this.#scroller.scrollTop += findDrift();
  }

  /** Restores focus after a row was rebuilt: to the corresponding control if possible, and otherwise to a row. */
  #refocus(focused, oldRow, newRow) {
    const [before, after] = [oldRow, newRow].map(row => [...(row?.querySelectorAll(focused.localName) ?? [])]);
    const control = before.length === after.length && after[before.indexOf(focused)];
    const row = newRow ?? this.nodeOf(this.#measure()?.rows[0]?.key);
    if (row && !control) row.tabIndex = -1;
    (control || row)?.focus({ preventScroll: true });
  }
}
