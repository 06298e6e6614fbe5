// A scrolling list of messages with their actions. The conversation has one
// (reading/timeline.js), and an open thread another (reading/thread_panel.js).

import { BASE } from "../base_url.js";
import { t } from "../i18n/i18n.js";
import { receiptsOf, showReaders } from "../reading/readers.js";
import { ScrollPosition } from "../reading/scroll_position.js";
import { uniqueId } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { rowsOf, tickOf } from "../ui/rows.js";
import { WindowedList } from "../ui/windowed_list.js";
import { MessageActions } from "./message_actions.js";
import { drawnRow, keyOf, stopRows } from "./message_row.js";

/** How long a message stands out after a jump to it. */
const REVEALED_MS = 3000;

export class MessageList {
  #store;
  #list = h("ol", { class: "messages" });
  #start = h("div", { class: "history-start" });
  #rows = new WindowedList(this.#list, {
    keyOf,
    isHistory: true,
    rowOf: row => drawnRow(row, this.#context),
    onDraw: () => this.#decorate(),
  });
  #context;
  #drawnSeen = 0;
  #actions;
  #rowActions;
  #onEnd;
  #revealed = null; // {seq, timer}

  /** `composer`: gets edits and replies. `onMove()`: the list has scrolled.
   * `onGoTo(seq)`: the user wants to see the original of a reply; `onEnd()`: the
   * newest message. */
  constructor(store, { label, composer, onMove, onGoTo, onEnd }) {
    this.#onEnd = onEnd;
    this.#store = store;
    this.#actions = new MessageActions(store, { composer });
    this.#rowActions = {
      retry: cid => store.client.retry(cid),
      takeBack: entry => {
        if (entry.thread_only && !this.#context.thread) store.emit("unsentReply", entry);
        else composer.takeBack(entry);
        store.client.discard(entry.cid);
      },
      discard: cid => store.client.discard(cid),
      react: (message, reaction) => store.toggleReaction(message, reaction),
      goTo: onGoTo,
      openThread: seq => store.reading.openThread(seq),
      showReaders: (tick, seq) => showReaders(tick, seq, store),
    };
    this.#build(label);
    this.position = new ScrollPosition(this.scroller, this.#list, () => {
      this.#rows.followView();
      onMove();
    });
    new ResizeObserver(() => store.current && this.#showActions(this.nodeOf(this.#actions.seq))).observe(this.scroller);
  }

  #build(label) {
    const keys = h(
      "span",
      { id: uniqueId(), hidden: true },
      t("Use the arrow keys to move between messages, and Enter to see what you can do with one."),
    );
    this.scroller = h(
      "div",
      {
        class: "scroller",
        tabindex: 0,
        role: "region",
        "aria-label": label,
        "aria-describedby": keys.id,
        // Only a mouse points at a message before it clicks; a finger scrolls.
        onPointerover: event => event.pointerType === "mouse" && this.#pointAt(event.target),
        onPointerleave: event => event.pointerType === "mouse" && !this.#actions.busy && this.#actions.show(null),
        onClick: event => this.#onClick(event),
        onFocusin: ({ target }) => target.matches(":focus-visible") && this.#pointAt(target),
        onKeydown: event => this.#onKey(event),
      },
      this.#start,
      this.#list,
      this.#actions.element,
      keys,
    );
    this.element = h(
      "div",
      { class: "message-pane" },
      this.scroller,
      this.#actions.palette,
      this.#actions.picker.element,
    );
  }

  /** Call this before the list shows another conversation or thread. */
  clear() {
    this.#drawnSeen = this.#store.current?.log.seen ?? 0;
    this.#actions.show(null);
    this.#endReveal();
    this.#rows.draw([]);
    this.position.toEnd();
  }

  /** `start`: the text above the first row. `hasNewer`: the lines end before
   * the newest one. `thread`: the seq of the thread that the list shows. The
   * other fields are those of `rowsOf`. */
  draw({ start, isLoading, hasNewer, thread, pending, ...shown }) {
    const store = this.#store;
    const rows = rowsOf({
      ...shown,
      thread,
      pending: hasNewer ? [] : pending,
      me: store.me,
      nodeTime: at => store.client.nodeTime(at),
      nameOf: user => store.profiles.nameOf(user),
    });
    this.position.keep(hasNewer, () => {
      this.#drawRows(rows, thread);
      this.#drawStart(start, isLoading);
    });
  }

  #drawStart(text, isLoading) {
    const { offsetTop } = this.#list;
    this.#start.textContent = text;
    this.#start.classList.toggle("loading", isLoading);
    this.#start.classList.toggle("alone", this.#rows.items.length === 0);
    if (this.#list.offsetTop !== offsetTop) this.scroller.scrollTop += this.#list.offsetTop - offsetTop;
  }

  /** These messages may have a new node now, or be gone. */
  #decorate() {
    this.#showActions(this.nodeOf(this.#actions.seq));
    this.nodeOf(this.#revealed?.seq)?.classList.add("revealed");
  }

  /** Loads more of the Excerpt that the list shows, if an edge is near. */
  extend(excerpt) {
    excerpt.place = this.place;
    if (this.#store.client.state !== "online") return;
    if (excerpt.hasOlder && this.position.isNearStart) excerpt.loadOlder();
    else if (excerpt.hasNewer && this.position.isNearEnd) excerpt.loadNewer();
  }

  /** The messages that are at least partly in view. */
  get inView() {
    return this.#rows.inView.map(row => row.message).filter(message => message?.seq);
  }

  /** The seq of the message at a third of the view, where `scrollTo` puts one.
   * Infinity at the end. */
  get place() {
    const messages = this.position.follows ? [] : this.inView;
    return messages[Math.floor(messages.length / 3)]?.seq ?? Infinity;
  }

  /** The seq of the last message whose end the reader has reached, or undefined. */
  get lastSeen() {
    return this.inView.findLast(({ seq }) => this.position.hasPassed(this.nodeOf(seq)))?.seq;
  }

  /** The seq of the message below the line "New messages", if the list has that. */
  get dividerSeq() {
    return this.#rows.items.find(({ type }) => type === "divider")?.seq;
  }

  /** The seq of the list's first message from `seq` on, or undefined. */
  findFrom(seq) {
    return this.#rows.items.find(({ message }) => message?.seq >= seq)?.message.seq;
  }

  /** Scrolls to a message of the list, and returns its node. */
  scrollTo(seq) {
    const node = this.#rows.drawAround(keyOf(this.#rows.items.find(({ message }) => message?.seq === seq)));
    this.position.toNode(node);
    return node;
  }

  /** Null unless the message is near the view. */
  nodeOf(seq) {
    return seq ? this.#list.querySelector(`[data-seq="${seq}"]`) : null;
  }

  /** Scrolls to a message of the list, and lets it stand out. */
  reveal(seq) {
    const node = this.scrollTo(seq);
    this.#endReveal();
    this.#revealed = {
      seq,
      timer: setTimeout(() => this.#endReveal(), REVEALED_MS),
    };
    this.#actions.show(null);
    node.classList.add("revealed");
    node.focus({ preventScroll: true });
  }

  #endReveal() {
    clearTimeout(this.#revealed?.timer);
    this.nodeOf(this.#revealed?.seq)?.classList.remove("revealed");
    this.#revealed = null;
  }

  #drawRows(rows, thread) {
    const store = this.#store;
    const {
      me,
      current: { kind, log },
    } = store;
    this.#context = {
      store,
      kind,
      me,
      thread,
      actions: this.#rowActions,
      now: store.client.nodeTime(),
      tickOf: seq => tickOf(seq, receiptsOf(store), me),
      animate: ({ message, entry }) => entry || message.seq > this.#drawnSeen,
    };
    const items = rows.flatMap(row => [row, ...stopRows(row, this.#context)]);
    if (this.position.follows && items.length > 0) this.#rows.drawAround(keyOf(items.at(-1)), items);
    else this.#rows.draw(items);
    this.#drawnSeen = Math.max(this.#drawnSeen, log.seen);
  }

  // -- one message ------------------------------------------------------------

  #showActions(node) {
    this.#actions.show(node, node && this.#store.reading.messageAt(Number(node.dataset.seq)));
  }

  /** Shows the buttons beside the message under the pointer or the focus. */
  #pointAt(target) {
    const node = target.closest?.(".message[data-seq]");
    if (node?.isConnected && !this.#actions.busy) this.#showActions(node);
  }

  #onClick({ target }) {
    const link = target.closest("a");
    // A link to a message of this server needs no second tab.
    if (link?.href.startsWith(`${BASE}/#/c/`) && parent === window) link.target = "_self";
    if (!target.closest("a, button")) this.#pointAt(target);
  }

  #onKey(event) {
    const { target, key } = event;
    const node = target.closest(".message[data-seq]");
    if (!node && target !== this.scroller && target.parentNode !== this.#list) return;
    if (key === "Enter" && target === node) {
      event.preventDefault();
      this.#showActions(node);
      this.#actions.focus();
    } else if (key === "ArrowUp" || key === "ArrowDown") {
      const next = this.#findNeighbour(node, key === "ArrowUp" ? -1 : 1);
      if (!next) return;
      event.preventDefault();
      (this.nodeOf(next) ?? this.scrollTo(next)).focus();
    } else if ((key === "Home" || key === "End") && !target.matches("video, audio")) {
      event.preventDefault(); // the browser would glide through all rows
      this.scroller.focus();
      if (key === "Home") this.position.toStart();
      else this.#onEnd();
    }
  }

  /** The seq that an arrow key leads to. Without a `node`, it begins in view. */
  #findNeighbour(node, step) {
    if (!node) return this.inView.at(-1)?.seq;
    const seqs = this.#rows.items.map(row => row.message?.seq).filter(Boolean);
    return seqs[seqs.indexOf(Number(node.dataset.seq)) + step];
  }
}
