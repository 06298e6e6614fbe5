// The panel beside a conversation: a message, its replies, and a box to answer.

import { h, iconButton } from "../ui/dom.js";
import { isComposing } from "../ui/keys.js";
import { Composer } from "../views/composer.js";
import { MessageList } from "../views/message_list.js";
import { repliesText } from "./quote.js";

export class ThreadPanel {
  #store;
  #list;
  #count = h("p", { class: "thread-count" });
  #replies = null;
  #onClosed;

  /** `onClosed()`: the user has closed it, so the focus needs a new place. */
  constructor(store, { written, onClosed }) {
    this.#store = store;
    this.#onClosed = onClosed;
    this.composer = new Composer(store, {
      written, id: "thread-composer", label: "Reply in the thread",
      placeholder: "Write a reply", onSent: () => this.#goToNewest(),
      onLeave: () => this.#close() });
    this.#list = new MessageList(store, {
      label: "Replies", composer: this.composer,
      onMove: () => this.#replies && this.#list.extend(this.#replies),
      onEnd: () => this.#goToNewest(),
      onGoTo: seq => this.#list.findFrom(seq) === seq ? this.#list.reveal(seq)
        : store.reading.goTo(seq) });
    this.element = h("section", {
      class: "thread", "aria-label": "Thread", hidden: true,
      onKeydown: event => this.#onKey(event),
    });
    this.composer.acceptFilesIn(this.element);
    this.head = h("header", { class: "chat-head" },
      h("div", { class: "chat-names" }, h("h2", {}, "Thread"), this.#count),
      iconButton("close", "Close the thread", () => this.#close()));
  }

  draw() {
    const { current: one, reading, client } = this.#store;
    const replies = one && reading.replies;
    if (replies !== this.#replies)
      this.#begin(replies);
    if (!replies)
      return;
    const { thread, lines, hasOlder, hasNewer, isLoading } = replies;
    const first = reading.messageAt(thread);
    this.#count.textContent = first ? repliesText(first.replies ?? 0) : "";
    this.composer.open(one.conv, thread);
    this.#list.draw({
      thread, hasNewer, isLoading, start: "", readUpTo: null, base: 0,
      lines: first && !hasOlder ? [first, ...lines] : lines,
      pending: client.outbox.of(one.conv).filter(({ reply_to }) =>
        reply_to === thread || replies.bySeq.has(reply_to)),
    });
    this.#list.extend(replies);
  }

  #begin(replies) {
    const wasOpen = this.#replies !== null;
    this.#replies = replies;
    this.element.hidden = !replies;
    if (!replies) {
      this.composer.close();
      return this.element.replaceChildren();
    }
    if (!wasOpen)
      this.element.append(this.head, this.#list.element, this.composer.element);
    this.#list.clear();
  }

  #goToNewest() {
    if (this.#replies.hasNewer)
      this.#store.reading.openThread(this.#replies.thread);
    this.#list.position.toEnd();
  }

  #onKey(event) {
    if (event.key === "Escape" && !event.defaultPrevented && !isComposing(event)
        && !event.target.closest("[popover], dialog, [role=toolbar]"))
      this.#close();
  }

  #close() {
    this.#store.reading.openThread(null);
    this.draw();
    this.#onClosed();
  }
}
