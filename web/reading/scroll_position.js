// Keeps a list's scroll position when rows are added above, and follows its end
// when new ones arrive.

/** This close to the end, in CSS pixels, the reader counts as being there. */
const AT_END = 60;
/** This close to an edge, the next page is wanted. */
const NEAR_EDGE = 400;

export class ScrollPosition {
  /** Whether the reader is at the newest message. */
  follows = true;
  #hasNewer = false;
  #scroller;
  #knownTop = 0;

  constructor(scroller, onMove) {
    this.#scroller = scroller;
    scroller.addEventListener("scroll", () => {
      this.#measure();
      onMove();
    });
    new ResizeObserver(() => {
      this.#noticeScroll();
      if (this.follows)
        this.toEnd();
    }).observe(scroller);
  }

  get isNearStart() {
    return this.#scroller.scrollTop < NEAR_EDGE;
  }

  get isNearEnd() {
    return this.#distanceToEnd < NEAR_EDGE;
  }

  toStart() {
    this.#scroller.scrollTop = 0;
    this.#measure();
  }

  toEnd() {
    this.#scroller.scrollTop = this.#scroller.scrollHeight;
    this.#knownTop = this.#scroller.scrollTop;
    this.follows = true;
  }

  toNode(node) {
    this.#scroller.scrollTop = node.offsetTop - this.#scroller.clientHeight / 3;
    this.#measure();
  }

  isInView(node) {
    const view = this.#scroller.getBoundingClientRect();
    const { top, bottom } = node.getBoundingClientRect();
    return bottom > view.top && top < view.bottom;
  }

  /** Calls `draw`, which changes the rows of `list`. `hasNewer`: the last row
   * will not be the newest message. */
  keep(list, hasNewer, draw) {
    this.#noticeScroll();
    this.#hasNewer = hasNewer;
    this.follows &&= !hasNewer;
    const anchor = this.follows ? null : this.#findAnchor(list);
    draw();
    if (this.follows)
      return this.toEnd();
    const row = anchor && list.knownRows.get(anchor.key);
    if (row)
      this.#scroller.scrollTop
        += row.node.getBoundingClientRect().top - anchor.top;
    this.#measure();
  }

  get #distanceToEnd() {
    const { scrollHeight, scrollTop, clientHeight } = this.#scroller;
    return scrollHeight - scrollTop - clientHeight;
  }

  #measure() {
    this.follows = !this.#hasNewer && this.#distanceToEnd < AT_END;
    this.#knownTop = this.#scroller.scrollTop;
  }

  /** The scroll event comes a frame late. A redraw before it must not pull
   * readers back who have just left the end. */
  #noticeScroll() {
    if (this.follows && this.#scroller.scrollTop < this.#knownTop - 1)
      this.#measure();
  }

  /** The first message that begins in view, and its position. Uses rectangles,
   * because `offsetTop` is rounded and the errors would add up. */
  #findAnchor(list) {
    const edge = this.#scroller.getBoundingClientRect().top;
    for (const node of list.children) {
      const { top } = node.getBoundingClientRect();
      if (node.dataset.key && top >= edge)
        return { key: node.dataset.key, top };
    }
    return null;
  }
}
