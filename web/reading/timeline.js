// The main list of a conversation. Decides where it scrolls to, when it loads
// more, and when its messages count as read.

import { h } from "../ui/dom.js";
import { typingText } from "../ui/format.js";
import { MessageList } from "../views/message_list.js";
import { JumpButtons } from "./jump_buttons.js";

/** The text above the oldest line that the user can read. */
function startText(first, { current: { log }, me }) {
  if (log.firstSeq <= 1)
    return first ? "The beginning of the conversation" : "No messages yet. Say hello.";
  return first?.ev === "conv.member_added" && first.members.includes(me)
    ? "You cannot see messages from before you joined" : "Older messages were removed";
}

export class Timeline {
  #store;
  #list;
  #buttons;
  #typing = h("div", { class: "typing-row", hidden: true });
  #reading = null;
  #hasScrolled = false;

  constructor(store, composer) {
    this.#store = store;
    this.#list = new MessageList(store, {
      label: "Messages", composer, onMove: () => this.#afterMove(),
      onGoTo: seq => store.reading.goTo(seq) });
    this.#buttons = new JumpButtons(store, this.#list, () => this.goToNewest());
    this.#list.scroller.append(this.#typing);
    this.element = this.#list.element;
    this.element.append(...this.#buttons.elements);
  }

  /** On a narrow screen, an open thread takes the place of the list. */
  get isCovered() {
    return getComputedStyle(this.element).visibility === "hidden";
  }

  focus() {
    this.#list.scroller.focus();
  }

  goToNewest() {
    this.#store.reading.goToNewest();
    this.#list.position.toEnd();
  }

  draw() {
    const store = this.#store;
    const { current: one, reading } = store;
    if (reading !== this.#reading) {
      this.#reading = reading;
      this.#hasScrolled = false;
      this.#list.clear();
      this.#buttons.clear();
    }
    const { lines, base, hasOlder, hasNewer = false,
            isLoading = store.isLoading(one.conv) } = reading.excerpt ?? one.log;
    this.#drawTyping(hasNewer ? [] : store.typingIn(one.conv));
    this.#list.draw({
      lines, hasNewer, isLoading: isLoading && hasOlder,
      base: hasOlder ? base : 0, readUpTo: store.dividerOf(one.conv),
      pending: store.client.outbox.of(one.conv),
      start: hasOlder ? "" : startText(lines[0], store),
    });
    this.#scrollToTarget(lines);
    this.#scrollOnce(one);
    this.#afterMove();
  }

  #drawTyping(users) {
    this.#typing.hidden = users.length === 0;
    if (users.length > 0)
      this.#typing.replaceChildren(
        h("span", { class: "typing-bubble", role: "status",
                    "aria-label": typingText(users, "group") },
          h("i"), h("i"), h("i")));
  }

  #scrollToTarget(lines) {
    if (this.#reading.target && this.#reading.replies && this.isCovered)
      return this.#reading.openThread(null); // the next draw scrolls
    const target = this.#reading.takeTarget();
    if (!target)
      return;
    this.#hasScrolled = true;
    const line = lines.find(({ seq }) =>
      seq >= target.seq && this.#list.nodeOf(seq));
    if (target.isExact && line?.seq !== target.seq)
      this.#store.emit("problem", { text: "This message does not exist." });
    if (line && target.isQuiet)
      this.#list.position.toNode(this.#list.nodeOf(line.seq));
    else if (line)
      this.#list.reveal(line.seq);
  }

  /** Once per opened conversation: scrolls to where the new messages begin. */
  #scrollOnce(one) {
    if (this.#hasScrolled || !this.#store.isPrepared(one.conv))
      return;
    this.#hasScrolled = true;
    if (this.#list.divider)
      this.#list.position.toNode(this.#list.divider);
    else if (!this.#reading.target)
      this.#goToOlderUnread(one);
  }

  /** Goes to the first unread message if it is older than the loaded ones. */
  #goToOlderUnread({ conv, log }) {
    const readUpTo = this.#store.dividerOf(conv);
    // Imported messages may follow the read mark, but they are not unread.
    if (readUpTo === null || !log.hasOlder || readUpTo >= log.base
        || log.lines[0]?.imported)
      return;
    // If the load fails, a list at its end would mark everything as read.
    this.#list.position.toStart();
    this.#reading.goTo(readUpTo + 1, { isExact: false, isQuiet: true });
  }

  #afterMove() {
    const store = this.#store;
    const { current: one, reading } = store;
    // On the way to a message, the user does not read what the list shows.
    if (!one || reading !== this.#reading || reading.target
        || !this.#hasScrolled || this.isCovered)
      return;
    const { position } = this.#list;
    this.#buttons.draw();
    if (position.follows && store.isPrepared(one.conv) && !document.hidden)
      store.markSeen();
    if (reading.excerpt)
      this.#list.extend(reading.excerpt);
    else if (one.log.hasOlder && position.isNearStart
             && store.client.state === "online")
      store.loadOlder(one.conv);
  }
}
