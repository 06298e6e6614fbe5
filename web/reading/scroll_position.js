// Tracks a message list's scroll position. The list sticks to the bottom, even when it or its rows are resized, until
// the user scrolls up.

/** Within this many CSS pixels of the bottom, the list counts as scrolled to the end. */
const AT_END = 60;
/** Within this many CSS pixels of either end, the next page is loaded. */
const NEAR_EDGE = 400;

export class ScrollPosition {
  /** Whether the list is pinned to the latest message. */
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
    // Expanding a message keeps the user's place, even at the bottom.
    content.addEventListener("click", ({ target }) => target.closest("[aria-expanded]") && this.#measure());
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

  /** Like `toNode`, for an element inside a row. */
  toInline(element) {
    const { top, height } = this.#scroller.getBoundingClientRect();
    this.#scroller.scrollTop += element.getBoundingClientRect().top - top - height / 3;
    this.#measure();
  }

  /** Whether the lower edge of `node` is in view, or above it. */
  hasPassed(node) {
    return node.getBoundingClientRect().bottom <= this.#scroller.getBoundingClientRect().bottom + 1;
  }

  /**
   * Runs `draw`, and keeps the list at the bottom if it was there. `hasNewer` means that the displayed rows end before
   * the latest message.
   */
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

  /**
   * Detects that the user has scrolled up. The scroll event arrives a frame late, and a render before it must not snap
   * back to the bottom. If the list was resized, a move of less than the window height is attributed to the browser
   * instead.
   */
  #noticeScroll() {
    if (!this.follows) return;
    const movedUp = this.#knownTop - this.#scroller.scrollTop;
    if (this.#scroller.clientHeight !== this.#knownHeight && movedUp < innerHeight) this.toEnd();
    else if (movedUp > 1) this.#measure();
  }
}
