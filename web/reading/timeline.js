// A conversation's main message list. Controls scrolling, pagination and when messages are marked as read.

import { t } from "../i18n/i18n.js";
import { h } from "../ui/dom.js";
import { typingText } from "../ui/format.js";
import { MessageList } from "../views/message_list.js";
import { JumpButtons } from "./jump_buttons.js";

/** The label shown above the oldest available message. */
function startText(first, { current: { log, peer }, me }) {
  if (log.firstSeq <= 1 && !first) return peer === me ? t("No messages yet.") : t("No messages yet. Say hello.");
  if (log.firstSeq <= 1) return t("The beginning of the conversation");
  return first?.ev === "conv.member_added" && first.members.includes(me)
    ? t("You cannot see messages from before you joined")
    : t("Older messages were deleted");
}

export class Timeline {
  #store;
  #list;
  #buttons;
  #typing = h("div", { class: "typing-row", hidden: true });
  #reading = null;
  #hasScrolled = false;
  /** Whether the user has scrolled here from the first unread message, rather than jumping past it. */
  #isReadingOn = false;
  /** Whether the user has jumped to a message past unread ones. Those stay unread, even if the jump reaches the end. */
  #hasSkipped = false;
  #wasAtEnd = false;
  /** Whether an automatic jump to an earlier message is still loading. */
  #isGoingBack = false;
  /** Each conversation's last scroll position, as a message seq. */
  #places = new WeakMap();

  constructor(store, composer) {
    this.#store = store;
    this.#list = new MessageList(store, {
      label: t("Messages"),
      composer,
      onMove: () => this.#afterMove(),
      onGoTo: seq => store.reading.goTo(seq),
      onEnd: () => this.goToNewest(),
    });
    this.#buttons = new JumpButtons(store, this.#list, () => this.goToNewest());
    this.#list.scroller.append(this.#typing);
    this.element = this.#list.element;
    this.element.append(...this.#buttons.elements);
  }

  /** Whether the timeline is hidden by the settings page or, on a narrow screen, by the thread panel. */
  get isCovered() {
    return this.element.getClientRects().length === 0 || getComputedStyle(this.element).visibility === "hidden";
  }

  get isAtEnd() {
    return this.#list.position.follows && !this.#hasSkipped;
  }

  focus() {
    this.#list.scroller.focus();
  }

  goToNewest() {
    this.#isReadingOn = this.#wasAtEnd = this.#isGoingBack = this.#hasSkipped = false;
    this.#store.reading.goToNewest();
    this.#list.position.toEnd();
  }

  draw() {
    const store = this.#store;
    const { current: one, reading } = store;
    if (reading !== this.#reading) {
      this.#reading = reading;
      this.#hasScrolled = this.#isReadingOn = this.#wasAtEnd = this.#isGoingBack = this.#hasSkipped = false;
      this.#list.clear();
      this.#buttons.clear();
      if (!store.isLooking && one.unread === 0) store.lookAway();
    }
    reading.limitLines(this.#list.place);
    const {
      lines,
      base,
      hasOlder,
      hasNewer = false,
      isLoading = store.isLoading(one.conv),
    } = reading.excerpt ?? one.log;
    this.#drawTyping(hasNewer ? [] : store.typingIn(one.conv));
    this.#list.draw({
      lines,
      hasNewer,
      isLoading: isLoading && hasOlder,
      base: hasOlder ? base : 0,
      readUpTo: store.dividerOf(one.conv),
      pending: store.client.outbox.of(one.conv),
      start: !hasOlder
        ? startText(lines[0], store)
        : store.client.state === "waiting"
          ? t("Reconnect to load older messages")
          : "",
    });
    this.#scrollToTarget();
    this.#scrollOnce(one);
    this.#afterMove();
  }

  #drawTyping(users) {
    this.#typing.hidden = users.length === 0;
    if (users.length > 0)
      this.#typing.replaceChildren(
        h(
          "span",
          { class: "typing-bubble", role: "status", "aria-label": typingText(users, "group") },
          h("i"),
          h("i"),
          h("i"),
        ),
      );
  }

  #scrollToTarget() {
    // To jump to a message, first close a thread panel that covers the timeline. The next render then scrolls.
    if (this.#reading.target && this.#reading.replies && this.isCovered) return this.#reading.openThread(null);
    const target = this.#reading.takeTarget();
    if (!target) return;
    this.#hasScrolled = true;
    this.#isReadingOn = this.#isGoingBack = false;
    this.#hasSkipped = !target.isQuiet || this.#hasSkipped; // `#markSeen` clears it if nothing was skipped
    const seq = this.#list.findFrom(target.seq);
    if (target.isExact && seq !== target.seq) this.#store.emit("problem", { text: t("This message does not exist.") });
    if (seq && target.isQuiet) this.#list.scrollTo(seq);
    else if (seq) this.#list.reveal(seq);
  }

  /** Sets the initial scroll position: the first unread message, or else where the user left off. */
  #scrollOnce(one) {
    // Do not scroll while a thread panel covers the timeline, because jumping to a message would close the panel.
    if (this.#hasScrolled || !this.#store.isPrepared(one.conv) || this.isCovered) return;
    this.#hasScrolled = true;
    if (this.#list.dividerSeq) return this.#list.scrollTo(this.#list.dividerSeq);
    const seq = this.#findOlderUnread(one) ?? this.#places.get(one);
    if (!this.#reading.target && Number.isFinite(seq)) this.#goBackTo(seq);
  }

  #goBackTo(seq) {
    this.#isGoingBack = true;
    this.#isReadingOn = false;
    this.#list.position.toStart(); // if the jump fails, normal pagination continues from the top
    this.#reading.goTo(seq, { isExact: false, isQuiet: true });
  }

  /** Returns the first unread seq if it is older than the loaded messages, and otherwise null. */
  #findOlderUnread({ conv, log }) {
    const readUpTo = this.#store.dividerOf(conv);
    const { hasOlder, base, lines } = this.#reading.excerpt ?? log;
    // Imported messages can come after the read position, but never count as unread.
    return readUpTo === null || !hasOlder || readUpTo >= base || lines[0]?.imported ? null : readUpTo + 1;
  }

  #markSeen(one) {
    const list = this.#list;
    const { hasOlder, base } = this.#reading.excerpt ?? one.log;
    const firstNew = list.findFrom(one.firstUnread) ?? Infinity;
    this.#isReadingOn ||= (!hasOlder || base < one.firstUnread) && list.inView[0]?.seq <= firstNew;
    this.#hasSkipped &&= !this.#isReadingOn && one.unread > 0;
    if (this.#hasSkipped) return;
    if (!list.position.follows) {
      if (this.#isReadingOn && list.lastSeen > one.read) this.#store.markSeen(list.lastSeen);
    } else if (this.#wasAtEnd && one.unreadFrom === null && one.unread > list.inView.length) {
      // More messages have arrived than fit on screen, while the user was away or after a reconnect. Scroll
      // back to the first unread one.
      this.#store.lookAway();
      this.#goBackTo(one.firstUnread);
    } else if (this.#isReadingOn || !this.#isGoingBack) {
      this.#store.markSeen();
    }
  }

  #afterMove() {
    const store = this.#store;
    const { current: one, reading } = store;
    // Mark nothing as read while a jump to a message is pending or the timeline is hidden.
    if (!one || reading !== this.#reading || reading.target || !this.#hasScrolled || this.isCovered) return;
    const { position } = this.#list;
    this.#buttons.draw(this.#hasSkipped);
    this.#places.set(one, this.#list.place);
    if (store.isPrepared(one.conv) && store.isLooking) this.#markSeen(one);
    this.#wasAtEnd = position.follows && !reading.target;
    if (reading.target) return;
    if (reading.excerpt) this.#list.extend(reading.excerpt);
    else if (one.log.hasOlder && position.isNearStart && store.client.state === "online") store.loadOlder(one.conv);
  }
}
