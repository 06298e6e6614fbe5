// Where a list of messages is scrolled to. It stays at the newest message until the reader
// scrolls away, whatever changes the size of the list or of its rows.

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
  #knownHeight = 0;

  constructor(scroller, content, onMove) {
    this.#scroller = scroller;
    scroller.addEventListener("scroll", () => {
      if (this.follows && !this.#hasNewer) this.#noticeScroll();
      else this.#measure();
      onMove();
    });
    const sizes = new ResizeObserver(() => {
      this.#noticeScroll();
      if (this.follows) this.toEnd();
    });
    for (const element of [scroller, content]) sizes.observe(element, { box: "border-box" });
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
    this.#remember();
    this.follows = true;
  }

  toNode(node) {
    this.#scroller.scrollTop = node.offsetTop - this.#scroller.clientHeight / 3;
    this.#measure();
  }

  /** Whether the lower edge of `node` is in view, or above it. */
  hasPassed(node) {
    return node.getBoundingClientRect().bottom <= this.#scroller.getBoundingClientRect().bottom + 1;
  }

  /** Calls `draw`, which changes the rows. `hasNewer`: the last row will not be the
   * newest message. */
  keep(hasNewer, draw) {
    this.#noticeScroll();
    this.#hasNewer = hasNewer;
    this.follows &&= !hasNewer;
    draw();
    if (this.follows) return this.toEnd();
    this.#measure();
  }

  get #distanceToEnd() {
    const { scrollHeight, scrollTop, clientHeight } = this.#scroller;
    return scrollHeight - scrollTop - clientHeight;
  }

  #measure() {
    this.follows = !this.#hasNewer && this.#distanceToEnd < AT_END;
    this.#remember();
  }

  #remember() {
    this.#knownTop = this.#scroller.scrollTop;
    this.#knownHeight = this.#scroller.clientHeight;
  }

  /** The scroll event comes a frame late. A redraw before it must not pull
   * readers back who have just left the end. But the browser also scrolls when the list
   * changes its height, by less than the height of the window. */
  #noticeScroll() {
    if (!this.follows) return;
    const movedUp = this.#knownTop - this.#scroller.scrollTop;
    if (this.#scroller.clientHeight !== this.#knownHeight && movedUp < innerHeight) this.toEnd();
    else if (movedUp > 1) this.#measure();
  }
}
