// A scrolling message list, used by the timeline (reading/timeline.js) and threads (reading/thread_panel.js).

import { BASE } from "../base_url.js";
import { t } from "../i18n/i18n.js";
import { ScrollPosition } from "../reading/scroll_position.js";
import { uniqueId } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { onLongPress } from "../ui/long_press.js";
import { messagesOf, rowsOf, tickOf } from "../ui/rows.js";
import { WindowedList } from "../ui/windowed_list.js";
import { revealInLongText } from "./long_text.js";
import { MessageActions } from "./message_actions.js";
import { openReactions, openReaders } from "./message_menu.js";
import { drawnRow, keyOf, stopRows } from "./message_row.js";

/** How long a message stays highlighted after a jump to it. */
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
  #revealed = null; // the message that is highlighted after jumping to it, as {seq, timer}

  /**
   * `composer` handles edits and replies. `onMove()` is called after scrolling. `onGoTo(seq)` jumps to a quoted
   * message, and `onEnd()` jumps to the latest message.
   */
  constructor(store, { label, composer, onMove, onGoTo, onEnd }) {
    this.#onEnd = onEnd;
    this.#store = store;
    this.#actions = new MessageActions(store, { composer });
    this.#rowActions = {
      retry: cid => store.client.retry(cid),
      takeBack: entry => {
        if ((entry.thread_only || entry.in_thread) && !this.#context.thread) store.emit("unsentReply", entry);
        else composer.takeBack(entry);
        this.#discard(entry);
      },
      discard: entry => this.#discard(entry),
      showReactions: (message, reaction) => openReactions(message, store, reaction),
      react: (message, reaction) => store.toggleReaction(message, reaction),
      goTo: onGoTo,
      openThread: seq => store.reading.openThread(seq),
      showReaders: (tick, seq) => openReaders(tick, seq, store),
    };
    this.#build(label);
    onLongPress(this.#list, target => this.#findPressAction(target));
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
        // Show the toolbar on mouse hover only. Touch also fires `pointerover` when scrolling.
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

  /**
   * `start` is the label above the first row. `hasNewer` means that the rows end before the latest message. `thread` is
   * the root seq of the thread being shown. The remaining fields are passed to `rowsOf`.
   */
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

  /** Reattaches the toolbar and the jump highlight after a render, which may have replaced or removed their rows. */
  #decorate() {
    this.#showActions(this.nodeOf(this.#actions.seq));
    this.nodeOf(this.#revealed?.seq)?.classList.add("revealed");
  }

  /** Loads more history into `excerpt`, the displayed range of messages, if the list is scrolled near either end. */
  extend(excerpt) {
    excerpt.place = this.place;
    if (this.#store.client.state !== "online") return;
    if (excerpt.hasOlder && this.position.isNearStart) excerpt.loadOlder();
    else if (excerpt.hasNewer && this.position.isNearEnd) excerpt.loadNewer();
  }

  /** The messages that are at least partly in view. Of a run of deleted messages, only the first and the last count. */
  get inView() {
    return this.#rows.inView.flatMap(({ message, run }) => [message, run?.at(-1)]).filter(message => message?.seq);
  }

  /** The seq of the message a third of the way down the viewport, matching `scrollTo`. Infinity at the bottom. */
  get place() {
    const messages = this.position.follows ? [] : this.inView;
    return messages[Math.floor(messages.length / 3)]?.seq ?? Infinity;
  }

  /** The seq of the last message whose bottom edge is visible, or undefined. */
  get lastSeen() {
    return this.inView.findLast(({ seq }) => this.position.hasPassed(this.nodeOf(seq)))?.seq;
  }

  /** The seq of the first message after the "New messages" divider, if there is a divider. */
  get dividerSeq() {
    return this.#rows.items.find(({ type }) => type === "divider")?.seq;
  }

  /** Returns the lowest message seq in the list that is at least `seq`, or undefined. */
  findFrom(seq) {
    return this.#rows.items.flatMap(messagesOf).find(message => message.seq >= seq)?.seq;
  }

  /** Scrolls to a message of the list, and returns its node. */
  scrollTo(seq) {
    const node = this.#rows.drawAround(this.#keyAt(seq));
    this.position.toNode(node);
    return node;
  }

  /** Returns a message's element, or null if it is not currently rendered. */
  nodeOf(seq) {
    return (seq && this.#rows.nodeOf(this.#keyAt(seq))) || null;
  }

  #keyAt(seq) {
    const row = this.#rows.items.find(item => messagesOf(item).some(message => message.seq === seq));
    return row && keyOf(row);
  }

  /** Scrolls to a message, and highlights and focuses it. */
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
    const hit = revealInLongText(node, this.#store);
    if (hit) this.position.toInline(hit);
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
      isStalled:
        store.client.state !== "online" ||
        store.client.outbox
          .pending(store.openConv)
          .some(({ state, tries, isPlaceholder }) => isPlaceholder || (state === "sending" && tries)),
      now: store.client.nodeTime(),
      tickOf: seq => tickOf(seq, store.receipts, me),
      animate: ({ message, entry }) => entry || message.seq > this.#drawnSeen,
    };
    const items = rows.flatMap(row => [row, ...stopRows(row, this.#context)]);
    if (this.position.follows && items.length > 0) this.#rows.drawAround(keyOf(items.at(-1)), items);
    else this.#rows.draw(items);
    this.#drawnSeen = Math.max(this.#drawnSeen, log.seen);
  }

  // -- interaction with individual messages -----------------------------------

  #showActions(node) {
    this.#actions.show(node, node && this.#store.reading.messageAt(Number(node.dataset.seq)));
  }

  /** Shows the action toolbar for the message that contains `target`. */
  #pointAt(target) {
    const node = target.closest?.(".message[data-seq]");
    if (node?.isConnected && !this.#actions.busy) this.#showActions(node);
  }

  /** Returns what a long press on `target` does. Links in the text and media players keep the browser's own menu. */
  #findPressAction(target) {
    const seq = Number(target.closest(".message")?.dataset.seq);
    if (!seq || target.closest(".text a, video, audio")) return null;
    const reaction = target.closest(".reaction")?.value;
    if (reaction) return () => openReactions(this.#store.reading.messageAt(seq), this.#store, reaction);
    return () => {
      this.#showActions(this.nodeOf(seq));
      this.#actions.openSheet();
    };
  }

  #discard({ cid, conv }) {
    if (!this.#store.client.discard(cid, conv))
      this.#store.emit("problem", {
        text: t("The message may already have been sent. If it appears, you can edit or delete it."),
      });
    if (document.activeElement.closest(".message")) this.scroller.focus({ preventScroll: true });
  }

  #onClick({ target }) {
    const link = target.closest("a");
    // Open links to conversations on this server in the same tab.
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
      event.preventDefault(); // the default would smooth-scroll through every row
      this.scroller.focus();
      if (key === "Home") this.position.toStart();
      else this.#onEnd();
    }
  }

  /** Returns the seq of the previous or next message. Without `node`, returns the last visible message. */
  #findNeighbour(node, step) {
    if (!node) return this.inView.at(-1)?.seq;
    const seqs = this.#rows.items.map(row => row.message?.seq).filter(Boolean);
    return seqs[seqs.indexOf(Number(node.dataset.seq)) + step];
  }
}
