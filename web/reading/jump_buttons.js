// The timeline's floating buttons, which jump to the first unread message, the next mention or the latest message.

import { messageSeqOf } from "../client/mentions.js";
import { numberText, t, tn } from "../i18n/i18n.js";
import { h, icon } from "../ui/dom.js";

/** Maximum number of mentions that the "next mention" button tracks. */
const MENTIONS_MAX = 100;

function button(name, label, onClick, ...children) {
  return h("button", { type: "button", class: name, "aria-label": label, title: label, onClick }, ...children);
}

export class JumpButtons {
  #store;
  #list;
  #count = h("span", { class: "badge" });
  /** The position of the "New messages" divider that the user has already seen, or null. */
  #seenDivider = null;
  /**
   * Mention seq -> whether it has been on screen. Tracked separately from the read position, because jumping to the end
   * marks everything as read, and the button must still lead to the skipped mentions.
   */
  #mentions = new Map();

  constructor(store, list, onNewest) {
    this.#store = store;
    this.#list = list;
    this.unread = button(
      "to-unread",
      t("Go to the first unread message"),
      () => this.#goToUnread(),
      icon("up"),
      t("First unread"),
    );
    this.mention = button("to-mention", t("Go to the next mention"), () => this.#goToMention(), "@");
    this.newest = button("jump", t("Go to the newest message"), onNewest, icon("down"), this.#count);
    this.elements = [this.unread, this.mention, this.newest];
  }

  clear() {
    this.#seenDivider = null;
    this.#mentions.clear();
    for (const element of this.elements) element.classList.remove("shown");
  }

  /** With `hasSkipped`, the button for the newest message stays at the end too, because it marks everything as read. */
  draw(hasSkipped) {
    const one = this.#store.current;
    const inView = this.#list.inView.map(({ seq }) => seq);
    const isSeen = seq => this.#store.isLooking && inView.includes(seq);
    this.#noteMentions(one, isSeen);
    this.#drawUnread(one, isSeen, inView);
    this.mention.classList.toggle("shown", this.#unseenMentions.length > 0);
    this.newest.classList.toggle("shown", !this.#list.position.follows || (hasSkipped && one.unread > 0));
    this.#count.textContent = one.unread ? numberText(one.unread) : "";
    this.newest.ariaLabel = one.unread
      ? tn("Go to the newest message, {count} unread", "Go to the newest message, {count} unread", one.unread)
      : this.newest.title;
    this.#count.hidden = one.unread === 0;
  }

  #drawUnread(one, isSeen, inView) {
    const readUpTo = this.#store.dividerOf(one.conv);
    const divider = this.#list.dividerSeq;
    const { base, seen, hasOlder, hasNewer } = this.#store.reading.excerpt ?? one.log;
    if (isSeen(divider)) this.#seenDivider = readUpTo;
    const isAbove = divider ? divider < inView[0] : hasOlder && readUpTo < base;
    const isBelow = divider ? divider > inView.at(-1) : hasNewer === true && readUpTo >= seen && one.unread > 0;
    this.unread.classList.toggle("below", isBelow);
    this.unread.classList.toggle("shown", readUpTo !== null && readUpTo !== this.#seenDivider && (isAbove || isBelow));
  }

  #goToUnread() {
    const { reading, openConv } = this.#store;
    reading.goTo(this.#store.dividerOf(openConv) + 1, { isExact: false });
  }

  #noteMentions(one, isSeen) {
    for (const seq of this.#store.mentionsOf(one).map(messageSeqOf))
      if (!this.#mentions.has(seq) && this.#mentions.size < MENTIONS_MAX) this.#mentions.set(seq, false);
    for (const [seq, wasSeen] of this.#mentions)
      if (!wasSeen) this.#mentions.set(seq, isSeen(seq));
      else if (seq < one.firstUnread) this.#mentions.delete(seq);
  }

  get #unseenMentions() {
    return [...this.#mentions.keys()].filter(seq => !this.#mentions.get(seq));
  }

  #goToMention() {
    const seq = Math.min(...this.#unseenMentions);
    if (seq === Infinity) return; // a second click while the first jump is still loading
    this.#mentions.set(seq, true);
    this.#store.reading.goTo(seq);
  }
}
