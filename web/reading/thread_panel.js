// The thread panel beside a conversation: the root message, its replies and a composer.

import { BASE } from "../base_url.js";
import { t } from "../i18n/i18n.js";
import { copyText } from "../ui/clipboard.js";
import { textButton } from "../ui/dialog.js";
import { h, iconButton } from "../ui/dom.js";
import { isComposing } from "../ui/keys.js";
import { THREADS_HASH, threadHashOf } from "../ui/names.js";
import { Composer, sentBelowText } from "../views/composer.js";
import { MessageList } from "../views/message_list.js";
import { repliesText } from "./quote.js";

export class ThreadPanel {
  #store;
  #list;
  #count = h("p", { class: "thread-count" });
  #back = iconButton("back", t("Back to threads"), () => this.#store.emit("navigate", THREADS_HASH));
  #follow = textButton("", () => this.#store.reading.threadState.toggleFollowing());
  #replies = null;
  /** The seq that the list must still scroll to, if any. */
  #target;
  /** The "New messages" divider is shown after this seq. Null for no divider. */
  #readUpTo = null;
  #wasLooking = true;
  /** Whether visible replies count as read: the user has not skipped any unread ones, or has jumped to the end. */
  #isReadingOn = false;
  #wasAtEnd = false;
  #onClosed;

  /** `onClosed()` is called when the user closes the panel, so that the caller can move the focus. */
  constructor(store, { written, onClosed }) {
    this.#store = store;
    this.#onClosed = onClosed;
    this.composer = new Composer(store, {
      written,
      id: "thread-composer",
      label: t("Reply in thread"),
      placeholder: t("Write a reply"),
      onSent: () =>
        store.reading.threadState.firstUnread ? store.emit("problem", { text: sentBelowText() }) : this.#goToNewest(),
      onLeave: () => this.#close(),
    });
    this.#list = new MessageList(store, {
      label: t("Replies"),
      composer: this.composer,
      onMove: () => this.#afterMove(),
      onEnd: () => this.#goToNewest(),
      onGoTo: seq => (this.#list.findFrom(seq) === seq ? this.#list.reveal(seq) : store.reading.goTo(seq)),
    });
    this.element = h("section", {
      class: "thread",
      "aria-label": t("Thread"),
      hidden: true,
      onKeydown: event => this.#onKey(event),
    });
    this.composer.acceptFilesIn(this.element);
    store.on("unsentReply", entry => this.#takeBack(entry));
    this.head = h(
      "header",
      { class: "chat-head" },
      this.#back,
      h("div", { class: "chat-names" }, h("h2", {}, t("Thread")), this.#count),
      this.#follow,
      parent === window && iconButton("link", t("Copy link to thread"), () => this.#copyLink()),
      iconButton("close", t("Close thread"), () => this.#close()),
    );
  }

  draw() {
    const { current: one, reading, client } = this.#store;
    const replies = reading.prepareReplies();
    if (replies !== this.#replies) this.#begin(replies);
    if (!replies) return;
    const { thread, lines, hasOlder, hasNewer, isLoading } = replies;
    const first = reading.messageAt(thread);
    this.#count.textContent = first ? repliesText(first.replies ?? 0) : "";
    this.#drawButtons();
    this.composer.open(one.conv, thread);
    this.#returnToUnseen();
    this.#list.draw({
      thread,
      hasNewer,
      isLoading,
      start: "",
      readUpTo: this.#readUpTo,
      base: 0,
      lines: first && !hasOlder ? [first, ...lines] : lines,
      pending: client.outbox.of(one.conv).filter(({ reply_to }) => reply_to === thread || replies.bySeq.has(reply_to)),
    });
    this.#scrollToTarget();
    this.#afterMove();
  }

  #drawButtons() {
    const { reading, client } = this.#store;
    const { isFollowing } = reading.threadState;
    const label = isFollowing ? t("Unfollow") : t("Follow");
    this.#back.hidden = !reading.isFromThreadsView;
    this.#follow.hidden = isFollowing === undefined;
    this.#follow.disabled = client.state !== "online";
    if (this.#follow.textContent !== label) this.#follow.textContent = label;
  }

  /**
   * Scrolls back to the first unread reply when the user returns, because the list auto-scrolls while they are away.
   */
  #returnToUnseen() {
    const { isLooking, reading } = this.#store;
    if (isLooking && !this.#wasLooking && this.#list.position.follows && reading.threadState.firstUnread)
      this.#aimAt(this.#target);
    this.#wasLooking = isLooking;
  }

  #aimAt(seq) {
    const first = this.#store.reading.threadState.firstUnread;
    this.#readUpTo = first ? first - 1 : null;
    this.#target = seq ?? first;
    this.#isReadingOn = seq === Infinity;
    this.#wasAtEnd = false;
  }

  #scrollToTarget() {
    const seq = this.#list.findFrom(this.#target);
    if (seq || !this.#replies.hasNewer) this.#target = undefined;
    if (seq === this.#store.reading.reply) this.#list.reveal(seq);
    else if (seq) this.#list.scrollTo(seq);
  }

  #afterMove() {
    const { current: one, reading, isLooking } = this.#store;
    if (!one || !this.#replies || this.#replies !== reading.replies || reading.threadState.isLoading) return;
    // Load the scroll target first. After older replies, the list would no longer be near its end.
    if (this.#target && this.#replies.hasNewer && this.#store.client.state === "online") this.#replies.loadNewer();
    else this.#list.extend(this.#replies);
    if (!this.#target && isLooking && this.#wasLooking) this.#markSeen(reading.threadState);
  }

  #markSeen(state) {
    const { inView, lastSeen = 0, position } = this.#list;
    const hasSkipped = state.hasUnreadBefore(inView[0]?.seq, this.#replies);
    if (hasSkipped && this.#wasAtEnd && position.follows) {
      // A burst of replies, as after a reconnect, has pushed unread ones out of view. Scroll back to them.
      this.#aimAt();
      return this.#store.changed();
    }
    this.#isReadingOn ||= !hasSkipped;
    this.#wasAtEnd = this.#isReadingOn && position.follows;
    if (this.#isReadingOn) state.markSeen(lastSeen, position.follows);
  }

  /** Opens a failed reply for editing in its thread. The main composer would post it to the whole conversation. */
  #takeBack(entry) {
    const { reading } = this.#store;
    reading.openThread(reading.messageAt(entry.reply_to)?.thread ?? entry.reply_to);
    this.draw();
    this.composer.takeBack(entry);
  }

  async #copyLink() {
    const store = this.#store;
    if (await copyText(`${BASE}/${threadHashOf(store.openConv, store.reading.thread)}`))
      store.emit("problem", { text: t("Copied.") });
  }

  #begin(replies) {
    const wasOpen = this.#replies !== null;
    this.#replies = replies;
    this.element.hidden = !replies;
    if (!replies) {
      this.composer.close();
      this.#list.clear();
      return this.element.replaceChildren();
    }
    if (!wasOpen) this.element.append(this.head, this.#list.element, this.composer.element);
    this.#list.clear();
    this.#aimAt(this.#store.reading.reply);
  }

  #goToNewest() {
    this.#isReadingOn = true;
    this.#wasAtEnd = false;
    if (this.#replies.hasNewer) this.#store.reading.openThread(this.#replies.thread, Infinity);
    this.#list.position.toEnd();
    this.#store.changed(); // no scroll event follows if the list was already at its end
  }

  #onKey(event) {
    if (
      event.key === "Escape" &&
      !event.defaultPrevented &&
      !isComposing(event) &&
      !event.target.closest("[popover], dialog, [role=toolbar]")
    )
      this.#close();
  }

  #close() {
    this.#store.reading.openThread(null);
    this.draw();
    this.#onClosed();
  }
}
