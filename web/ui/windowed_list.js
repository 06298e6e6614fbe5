// A list of any length that draws only the rows near the view. Padding stands for
// the others (docs/internals/decisions/0117-a-light-page.md).

import { reconcile } from "./dom.js";

const ROWS_MAX = 100;
/** Beyond this, fewer rows are drawn, but always those in view and some spare ones. */
const ELEMENTS_MAX = 1500;
const SPARE_ROWS_MIN = 4;

const clamp = (value, least, most) => Math.max(least, Math.min(most, value));

/** The element that scrolls `node`, or else the document. */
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
  /** The drawn items are [start, end). */
  #start = 0;
  #end = 0;
  #size = ROWS_MAX;
  /** In CSS pixels: the guess for a row that is not drawn, and for all rows above. */
  #rowHeight = 48;
  #above = 0;

  /** `keyOf(item)`: by default the item itself. `rowOf(item)` returns {version, build,
   * fallback?} for `reconcile`. `onDraw()`: rows have come or gone. `isHistory`: the
   * items are a part of a longer list, and older ones arrive above the view. */
  constructor(list, options) {
    this.#list = list;
    this.#options = { keyOf: item => item, ...options };
    list.style.overflowAnchor = "none";
    // For a list that was drawn while it was hidden.
    new IntersectionObserver(this.followView).observe(list);
  }

  get items() {
    return this.#items;
  }

  /** The items that are at least partly in view. */
  get inView() {
    return this.#measure()?.rows.map(({ index }) => this.#items[index]) ?? [];
  }

  /** Undefined unless the row is drawn. */
  nodeOf(key) {
    return this.#list.knownRows?.get(key)?.node;
  }

  /** The rows in view stay where they are on the screen. */
  draw(items) {
    const view = this.#measure();
    const anchor = view && this.#findAnchor(view, items);
    this.#items = items;
    if (!view) return this.#drawRange((this.#start + this.#end) >> 1, 0);
    this.#drawRange(view.first + (anchor?.shift ?? 0), view.count, anchor);
    if (view.isAtEnd && view.rows.length === 0) this.#scroller.scrollTop = this.#scroller.scrollHeight;
  }

  /** Returns the row's node, which the caller must scroll to. */
  drawAround(key, items = this.#items) {
    const count = this.#measure()?.count ?? 1;
    this.#items = items;
    this.#drawRange(this.#indexOf(key, items) - (count >> 1), count);
    return this.nodeOf(key);
  }

  /** Draws other rows if the view has come near the edge of the drawn ones. */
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

  /** Null while the list is hidden. `rows`: the drawn ones in view. The view needs
   * `count` items from `first` on, which is a guess where it shows padding. */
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

  /** The first row in view that keeps the row above it, so that the view does not
   * follow a row which moves away. Returns {key, top, shift of its index}. */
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
      // otherwise a new guess would move the view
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

  /** Setting `scrollTop` ends a swipe on iOS, so the padding takes a small error. */
  #restore({ key, top }) {
    const findDrift = () => this.nodeOf(key).getBoundingClientRect().top - top;
    const drift = findDrift();
    if (Math.abs(drift) < this.#above / 2) this.#pad(this.#above - drift);
    if (Math.abs(findDrift()) >= 0.5) this.#scroller.scrollTop += findDrift();
  }

  /** The same control of a rebuilt row takes the focus, or else a row itself. */
  #refocus(focused, oldRow, newRow) {
    const [before, after] = [oldRow, newRow].map(row => [...(row?.querySelectorAll(focused.localName) ?? [])]);
    const control = before.length === after.length && after[before.indexOf(focused)];
    const row = newRow ?? this.nodeOf(this.#measure()?.rows[0]?.key);
    if (row && !control) row.tabIndex = -1;
    (control || row)?.focus({ preventScroll: true });
  }
}
