// The scrolling list of messages. Keeps the scroll position when older
// messages are added above, and follows the end when new ones arrive.

import { h, icon, reconcile } from "../ui/dom.js";
import { typingText } from "../ui/format.js";
import { rowsOf, tickOf } from "../ui/rows.js";
import { MessageActions } from "./message_actions.js";
import { keyedRow } from "./message_row.js";

/** This close to an edge, in CSS pixels, the reader counts as being there. */
const NEAR_END = 60;
const NEAR_START = 400;
/** The node keeps no receipts for larger groups. */
const RECEIPTS_MEMBERS_MAX = 100;

export class MessageList {
  #store;
  #list = h("ol", { class: "messages" });
  #start = h("div", { class: "history-start" });
  #typing = h("div", { class: "typing-row", hidden: true });
  #jumpCount = h("span", { class: "badge" });
  #conv = null;
  #follows = true;
  #knownTop = 0;
  #hasScrolled = false;
  #drawnSeen = 0;
  #actions;
  #onTakeBack;

  /** `onEdit(message)`: the user wants to edit it. `onTakeBack(entry)`: the
   * user wants to edit a message that was not sent. */
  constructor(store, { onEdit, onTakeBack }) {
    this.#store = store;
    this.#onTakeBack = onTakeBack;
    this.#actions = new MessageActions(store, { onEdit });
    this.scroller = h("div", {
      class: "scroller", tabindex: 0, role: "region", "aria-label": "Messages",
      "aria-describedby": "messages-keys",
      onScroll: () => this.#onScroll(),
      // Only a mouse points at a message before it clicks; a finger scrolls.
      onPointerover: event => event.pointerType === "mouse"
        && this.#pointAt(event.target),
      onPointerleave: () => this.#actions.busy || this.#actions.show(null),
      onClick: event => this.#pointAt(event.target),
      onFocusin: event => this.#pointAt(event.target),
      onKeydown: event => this.#onKey(event),
    }, this.#start, this.#list, this.#typing, this.#actions.element,
       h("span", { id: "messages-keys", hidden: true },
         "Use the arrow keys to move between messages, and Enter to see what "
         + "you can do with one."));
    this.jump = h("button", {
      type: "button", class: "jump", "aria-label": "Go to the newest message",
      onClick: () => this.toEnd(true),
    }, icon("down"), this.#jumpCount);
    this.element = h("div", { class: "message-pane" }, this.scroller,
                     this.jump, this.#actions.palette);
    new ResizeObserver(() => {
      this.#noticeScroll();
      if (this.#follows)
        this.toEnd();
    }).observe(this.scroller);
  }

  draw() {
    const one = this.#store.current;
    if (!one)
      return;
    if (one.conv !== this.#conv)
      this.#begin(one);
    this.#noticeScroll();
    const anchor = this.#follows ? null : this.#rememberAnchor();
    this.#drawRows(one);
    this.#drawEdges(one);
    if (this.#follows)
      this.toEnd();
    else
      this.#restoreAnchor(anchor);
    this.#scrollOnce(one);
    this.#drawActions();
    this.#afterMove();
  }

  toEnd(smooth = false) {
    this.scroller.scrollTo({
      top: this.scroller.scrollHeight, behavior: smooth ? "smooth" : "instant",
    });
    this.#knownTop = this.scroller.scrollTop;
  }

  /** Scrolls to the end, so that users see what they have sent. */
  follow() {
    this.#follows = true;
    this.toEnd();
  }

  #begin(one) {
    this.#conv = one.conv;
    this.#follows = true;
    this.#knownTop = 0;
    this.#hasScrolled = false;
    this.#drawnSeen = one.log.seen;
    this.#actions.show(null);
    const fresh = h("ol", { class: "messages" });
    this.#list.replaceWith(fresh);
    this.#list = fresh;
  }

  #drawRows(one) {
    const store = this.#store;
    const rows = rowsOf({
      lines: one.log.lines,
      pending: store.client.outbox.of(one.conv),
      nodeTime: at => store.client.nodeTime(at),
      me: store.me,
      readUpTo: store.dividerOf(one.conv),
      base: one.log.hasOlder ? one.log.base : 0,
    });
    const members = one.members > RECEIPTS_MEMBERS_MAX ? undefined
      : store.membersOf(one.conv);
    const context = {
      kind: one.kind,
      me: store.me,
      now: store.client.nodeTime(),
      tickOf: seq => tickOf(seq, members, store.me),
      animate: ({ message, entry }) => entry || message.seq > this.#drawnSeen,
      actions: {
        retry: cid => store.client.retry(cid),
        takeBack: this.#onTakeBack,
        discard: cid => store.client.discard(cid),
        react: (message, reaction) => store.toggleReaction(message, reaction),
      },
    };
    const focused = document.activeElement?.dataset.key;
    reconcile(this.#list, rows.map(row => keyedRow(row, context)));
    if (focused && document.activeElement?.dataset.key !== focused)
      this.#list.knownRows.get(focused)?.node.focus({ preventScroll: true });
    this.#drawnSeen = Math.max(this.#drawnSeen, one.log.seen);
  }

  // -- one message ------------------------------------------------------------

  #messageOf(node) {
    return this.#store.current?.log.at(Number(node?.dataset.seq));
  }

  /** Shows the buttons beside the message under the pointer or the focus. */
  #pointAt(target) {
    const node = target.closest?.(".message[data-seq]");
    if (node && !this.#actions.busy)
      this.#actions.show(node, this.#messageOf(node));
  }

  /** The message may have a new node after a redraw, or be gone. */
  #drawActions() {
    const { seq } = this.#actions;
    if (seq === null)
      return;
    const node = this.#list.querySelector(`[data-seq="${seq}"]`);
    this.#actions.show(node, this.#messageOf(node));
  }

  #onKey(event) {
    const { target, key } = event;
    const node = target.closest(".message[data-seq]");
    if (!node && target !== this.scroller)
      return;
    if (key === "Enter" && target === node) {
      event.preventDefault();
      this.#actions.show(node, this.#messageOf(node));
      this.#actions.focus();
    } else if (key === "ArrowUp" || key === "ArrowDown") {
      const all = [...this.#list.querySelectorAll(".message[data-seq]")];
      const at = node ? all.indexOf(node) : all.length;
      const next = all[at + (key === "ArrowUp" ? -1 : 1)];
      if (!next)
        return;
      event.preventDefault();
      next.focus();
    }
  }

  #drawEdges(one) {
    const { log } = one;
    const loading = this.#store.isLoading(one.conv);
    this.#start.classList.toggle("loading", loading);
    this.#start.textContent = log.hasOlder ? ""
      : log.lines.length > 0 ? "The beginning of the conversation"
      : "No messages yet. Say hello.";
    this.#start.classList.toggle("alone", log.head < log.firstSeq);
    const users = this.#store.typingIn(one.conv);
    this.#typing.hidden = users.length === 0;
    if (users.length > 0)
      this.#typing.replaceChildren(
        h("span", { class: "typing-bubble", role: "status",
                    "aria-label": typingText(users, "group") },
          h("i"), h("i"), h("i")));
    this.#jumpCount.textContent = one.unread || "";
    this.#jumpCount.hidden = one.unread === 0;
  }

  /** Once per opened conversation: scrolls to where the new messages begin. */
  #scrollOnce(one) {
    if (this.#hasScrolled || !this.#store.isPrepared(one.conv))
      return;
    this.#hasScrolled = true;
    const divider = this.#list.querySelector(".divider");
    if (!divider)
      return;
    const above = divider.offsetTop - this.scroller.clientHeight / 3;
    this.scroller.scrollTo({ top: Math.max(0, above), behavior: "instant" });
    this.#follows = this.#atEnd();
  }

  #atEnd() {
    const { scrollHeight, scrollTop, clientHeight } = this.scroller;
    return scrollHeight - scrollTop - clientHeight < NEAR_END;
  }

  #onScroll() {
    this.#follows = this.#atEnd();
    this.#knownTop = this.scroller.scrollTop;
    this.#afterMove();
  }

  /** The scroll event comes a frame late. A redraw before it must not pull
   * readers back who have just left the end. */
  #noticeScroll() {
    if (this.#follows && this.scroller.scrollTop < this.#knownTop - 1)
      this.#follows = this.#atEnd();
  }

  #afterMove() {
    const one = this.#store.current;
    if (!one || one.conv !== this.#conv)
      return;
    this.jump.classList.toggle("shown", !this.#follows);
    if (this.#follows && this.#store.isPrepared(one.conv)
        && !document.hidden)
      this.#store.markSeen();
    const wantsOlder = one.log.hasOlder && this.#hasScrolled
      && this.scroller.scrollTop < NEAR_START
      && this.#store.client.state === "online";
    if (wantsOlder && !this.#store.isLoading(one.conv))
      this.#store.loadOlder(one.conv);
  }

  /** The first message that begins in view, and its position. Uses rectangles,
   * because `offsetTop` is rounded and the errors would add up. */
  #rememberAnchor() {
    const edge = this.scroller.getBoundingClientRect().top;
    for (const node of this.#list.children) {
      const { top } = node.getBoundingClientRect();
      if (node.dataset.key && top >= edge)
        return { key: node.dataset.key, top };
    }
    return null;
  }

  #restoreAnchor(anchor) {
    const row = anchor && this.#list.knownRows.get(anchor.key);
    if (row)
      this.scroller.scrollTop
        += row.node.getBoundingClientRect().top - anchor.top;
  }
}
