// A scrolling list of messages with their actions. The conversation has one
// (reading/timeline.js), and an open thread another (reading/thread_panel.js).

import { BASE } from "../base_url.js";
import { receiptsOf, showReaders } from "../reading/readers.js";
import { ScrollPosition } from "../reading/scroll_position.js";
import { h, reconcile } from "../ui/dom.js";
import { rowsOf, tickOf } from "../ui/rows.js";
import { MessageActions } from "./message_actions.js";
import { keyedRow, stopRows } from "./message_row.js";

/** How long a message stands out after a jump to it. */
const REVEALED_MS = 3000;

export class MessageList {
  #store;
  #list = h("ol", { class: "messages" });
  #start = h("div", { class: "history-start" });
  #drawnSeen = 0;
  #actions;
  #rowActions;
  #revealed = null; // {seq, timer}

  /** `composer`: gets edits and replies. `onMove()`: the list has scrolled.
   * `onGoTo(seq)`: the user wants to see the original of a reply. */
  constructor(store, { label, composer, onMove, onGoTo }) {
    this.#store = store;
    this.#actions = new MessageActions(store, { composer });
    this.#rowActions = {
      retry: cid => store.client.retry(cid),
      takeBack: entry => {
        composer.takeBack(entry);
        store.client.discard(entry.cid);
      },
      discard: cid => store.client.discard(cid),
      react: (message, reaction) => store.toggleReaction(message, reaction),
      goTo: onGoTo,
      openThread: seq => store.reading.openThread(seq),
      showReaders: (tick, seq) => showReaders(tick, seq, store),
    };
    this.#build(label);
    this.position = new ScrollPosition(this.scroller, onMove);
    new ResizeObserver(() => store.current
      && this.#showActions(this.nodeOf(this.#actions.seq))).observe(this.scroller);
  }

  #build(label) {
    const keys = h("span", { id: `${label.toLowerCase()}-keys`, hidden: true },
      "Use the arrow keys to move between messages, and Enter to see what "
      + "you can do with one.");
    this.scroller = h("div", {
      class: "scroller", tabindex: 0, role: "region", "aria-label": label,
      "aria-describedby": keys.id,
      // Only a mouse points at a message before it clicks; a finger scrolls.
      onPointerover: event => event.pointerType === "mouse"
        && this.#pointAt(event.target),
      onPointerleave: event => event.pointerType === "mouse"
        && !this.#actions.busy && this.#actions.show(null),
      onClick: event => this.#onClick(event),
      onFocusin: ({ target }) => target.matches(":focus-visible")
        && this.#pointAt(target),
      onKeydown: event => this.#onKey(event),
    }, this.#start, this.#list, this.#actions.element, keys);
    this.element = h("div", { class: "message-pane" }, this.scroller,
                     this.#actions.palette, this.#actions.picker.element);
  }

  /** Call this before the list shows another conversation or thread. */
  clear() {
    this.#drawnSeen = this.#store.current.log.seen;
    this.#actions.show(null);
    this.#endReveal();
    reconcile(this.#list, []);
    this.position.toEnd();
  }

  /** `start`: the text above the first row. `hasNewer`: the lines end before
   * the newest one. `thread`: the seq of the thread that the list shows. The
   * other fields are those of `rowsOf`. */
  draw({ start, isLoading, hasNewer, thread, pending, ...shown }) {
    const store = this.#store;
    const rows = rowsOf({
      ...shown, pending: hasNewer ? [] : pending, me: store.me,
      nodeTime: at => store.client.nodeTime(at),
      nameOf: user => store.profiles.nameOf(user),
    });
    this.position.keep(this.#list, hasNewer, () => {
      this.#drawRows(rows, thread);
      this.#start.textContent = start;
      this.#start.classList.toggle("loading", isLoading);
      this.#start.classList.toggle("alone", rows.length === 0);
      // These messages may have a new node now, or be gone.
      this.#showActions(this.nodeOf(this.#actions.seq));
      this.nodeOf(this.#revealed?.seq)?.classList.add("revealed");
    });
  }

  /** Loads more of the Excerpt that the list shows, if an edge is near. */
  extend(excerpt) {
    if (this.#store.client.state !== "online")
      return;
    if (excerpt.hasOlder && this.position.isNearStart)
      excerpt.loadOlder();
    else if (excerpt.hasNewer && this.position.isNearEnd)
      excerpt.loadNewer();
  }

  /** The line above new messages, if the list has it. */
  get divider() {
    return this.#list.knownRows.get("divider")?.node;
  }

  nodeOf(seq) {
    return seq ? this.#list.querySelector(`[data-seq="${seq}"]`) : null;
  }

  /** Scrolls to a message of the list, and lets it stand out. */
  reveal(seq) {
    const node = this.nodeOf(seq);
    this.#endReveal();
    this.#revealed = {
      seq, timer: setTimeout(() => this.#endReveal(), REVEALED_MS) };
    this.#actions.show(null);
    node.classList.add("revealed");
    node.focus({ preventScroll: true });
    this.position.toNode(node);
  }

  #endReveal() {
    clearTimeout(this.#revealed?.timer);
    this.nodeOf(this.#revealed?.seq)?.classList.remove("revealed");
    this.#revealed = null;
  }

  #drawRows(rows, thread) {
    const store = this.#store;
    const { me, current: { kind, log } } = store;
    const context = {
      store, kind, me, thread, actions: this.#rowActions,
      now: store.client.nodeTime(),
      tickOf: seq => tickOf(seq, receiptsOf(store), me),
      animate: ({ message, entry }) => entry || message.seq > this.#drawnSeen,
    };
    const focused = document.activeElement;
    reconcile(this.#list, rows.flatMap(
      row => [keyedRow(row, context), ...stopRows(row, context)]));
    if (focused && !focused.isConnected)
      this.#list.knownRows.get(focused.closest(".message")?.dataset.key)
        ?.node.focus({ preventScroll: true });
    this.#drawnSeen = Math.max(this.#drawnSeen, log.seen);
  }

  // -- one message ------------------------------------------------------------

  #showActions(node) {
    this.#actions.show(
      node, node && this.#store.reading.messageAt(Number(node.dataset.seq)));
  }

  /** Shows the buttons beside the message under the pointer or the focus. */
  #pointAt(target) {
    const node = target.closest?.(".message[data-seq]");
    if (node?.isConnected && !this.#actions.busy)
      this.#showActions(node);
  }

  #onClick({ target }) {
    const link = target.closest("a");
    // A link to a message of this server needs no second tab.
    if (link?.href.startsWith(`${BASE}/#/c/`) && parent === window)
      link.target = "_self";
    if (!target.closest("a, button"))
      this.#pointAt(target);
  }

  #onKey(event) {
    const { target, key } = event;
    const node = target.closest(".message[data-seq]");
    if (!node && target !== this.scroller)
      return;
    if (key === "Enter" && target === node) {
      event.preventDefault();
      this.#showActions(node);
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
}
