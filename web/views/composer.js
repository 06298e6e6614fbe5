// The box to write and edit messages. Enter sends, and Shift+Enter
// makes a new line; on touch screens a button sends. Every change is saved as a
// draft, see state/written.js.

import { isMessage } from "../client/entries.js";
import { h, icon, iconButton } from "../ui/dom.js";
import { beginningOf, textOf } from "../ui/format.js";
import { isComposing, isTouchScreen } from "../ui/keys.js";
import { MentionBox } from "./mention_box.js";

/** How often to tell others that the user is typing, and the pause after which
 * typing has ended. */
const TYPING_EVERY_MS = 3000;
const TYPING_PAUSE_MS = 5000;
/** Below the node's limit of 16 KiB for a body. */
const TEXT_BYTES_MAX = 16_000;

export class Composer {
  #store;
  #written;
  #onSent;
  #conv = null;
  #toldAt = -Infinity;
  #pauseTimer = null;
  #edited = null; // the message that is being edited
  #below = ""; // the draft that comes back after an edit
  #names;

  /** `written`: stores the drafts. `onSent()`: a new message was sent. */
  constructor(store, { written, onSent }) {
    this.#store = store;
    this.#written = written;
    this.#onSent = onSent;
    this.#build();
  }

  #build() {
    this.input = h("textarea", {
      id: "composer", rows: 1, placeholder: "Write a message",
      "aria-label": "Message", dir: "auto",
      enterkeyhint: isTouchScreen() ? "enter" : "send",
      onInput: () => this.#onInput(), onKeydown: e => this.#onKey(e),
    });
    this.#names = new MentionBox(this.input, {
      people: () => this.#people(), onPick: () => this.#onInput() });
    this.sendButton = h("button", {
      type: "submit", class: "send", "aria-label": "Send", disabled: true,
      // Keeps the focus in the box, so that a phone's keyboard stays open.
      onMousedown: event => event.preventDefault(),
    }, icon("send"));
    this.problem = h("p", { class: "problem", role: "alert" });
    this.editedText = h("span", { class: "edit-text" });
    this.editBar = h("div", { class: "edit-bar", hidden: true }, icon("edit"),
      h("strong", {}, "Editing"), this.editedText,
      iconButton("close", "Cancel editing", () => this.#endEdit()));
    this.element = h("form", {
      class: "composer", onSubmit: event => {
        event.preventDefault();
        this.#send();
      },
    }, this.problem, this.editBar,
       h("div", { class: "composer-box" }, this.#names.element,
         this.#names.count, this.input, this.sendButton));
  }

  /** The people that the user can mention. None while editing, because an edit
   * does not mention anybody. */
  #people() {
    const store = this.#store;
    const members = store.membersOf(this.#conv)?.keys() ?? [];
    return this.#edited ? [] : [...members].filter(name => name !== store.me)
      .map(name => ({ name, status: store.presenceOf(name)?.status }));
  }

  /** Opens a conversation with its draft. */
  open(conv) {
    if (conv === this.#conv)
      return;
    this.#stopTyping();
    this.#conv = conv;
    this.#load();
    // In a frame, this would take the focus from the page around it.
    if (matchMedia("(hover: hover)").matches && parent === window)
      this.input.focus();
  }

  /** Another tab has changed a draft. Ignored while the user writes here. */
  redrawDraft(conv) {
    if (conv === this.#conv && !document.hasFocus())
      this.#load();
  }

  #load() {
    const { text, edited } = this.#written.draft(this.#conv);
    this.#names.close();
    this.#show(text, edited);
  }

  /** `text`: the draft of a new message. `edited`: {message, text}, shown over
   * it. */
  #show(text, edited) {
    this.#below = text;
    this.#edited = edited?.message ?? null;
    this.editBar.hidden = !edited;
    this.editedText.textContent = edited
      ? beginningOf(textOf(edited.message)) : "";
    this.input.value = edited?.text ?? text;
    this.#fit();
  }

  #keep() {
    const { value } = this.input;
    this.#written.keepDraft(this.#conv, this.#edited
      ? { text: this.#below, edited: { message: this.#edited, text: value } }
      : { text: value });
  }

  /** Starts to edit a message. The draft of a new one comes back afterwards. */
  edit({ conv, seq, body }) {
    const message = { conv, seq, body };
    this.#show(this.#edited ? this.#below : this.input.value,
               { message, text: textOf(message) });
    this.#keep();
    this.input.focus();
  }

  #endEdit() {
    this.#show(this.#below);
    this.#keep();
    this.input.focus();
  }

  /** Puts a message that was not sent back into the box, before the draft. */
  takeBack(entry) {
    const begun = this.#edited ? this.#below : this.input.value;
    this.#show([textOf(entry), begun].filter(Boolean).join("\n"));
    this.#keep();
    this.input.focus();
  }

  #editLast() {
    const { me, current } = this.#store;
    const last = current.log.lines.findLast(line => isMessage(line)
      && line.from === me && line.deleted === undefined);
    if (last)
      this.edit(last);
    return last !== undefined;
  }

  #onKey(event) {
    // A key that an input method uses is not a command for this page.
    if (isComposing(event) || this.#names.onKey(event))
      return;
    if (event.key === "Escape" && this.#edited) {
      event.preventDefault();
      this.#endEdit();
    } else if (event.key === "ArrowUp" && !this.input.value
               && this.#editLast()) {
      event.preventDefault();
    }
    const sends = !event.shiftKey && !event.altKey
      && (!isTouchScreen() || event.ctrlKey || event.metaKey);
    if (event.key !== "Enter" || !sends)
      return;
    event.preventDefault();
    this.#send();
  }

  #onInput() {
    this.#fit();
    this.#keep();
    this.#names.update();
    if (this.#edited || !this.input.value.trim())
      return this.#stopTyping();
    clearTimeout(this.#pauseTimer);
    this.#pauseTimer = setTimeout(() => this.#stopTyping(), TYPING_PAUSE_MS);
    if (performance.now() - this.#toldAt < TYPING_EVERY_MS)
      return;
    this.#toldAt = performance.now();
    this.#store.client.typing(this.#conv, true);
  }

  #stopTyping() {
    clearTimeout(this.#pauseTimer);
    if (this.#toldAt === -Infinity)
      return;
    this.#toldAt = -Infinity;
    this.#store.client.typing(this.#conv, false);
  }

  #send() {
    const text = this.input.value.trim();
    if (!text || this.sendButton.disabled)
      return;
    if (this.#edited)
      return this.#saveEdit(text);
    if (this.#written.isFull) {
      this.problem.textContent = "Too many messages are waiting to be sent. "
        + "Please wait for the connection.";
      return;
    }
    this.#stopTyping();
    this.#names.close();
    // Send before the draft is deleted, so that the text is never lost.
    this.#store.send(text);
    this.#show("");
    this.#keep();
    this.#onSent();
  }

  async #saveEdit(text) {
    const message = this.#edited;
    const { conv, seq } = message;
    const edited = { message, text };
    this.#endEdit();
    if (text === textOf(message))
      return;
    // Keep the edit until the node has it: no reload and no error may lose it.
    this.#written.keepDraft(conv, { text: this.input.value, edited });
    const done = await this.#store.edit(message, text);
    const { text: begun, edited: kept } = this.#written.draft(conv);
    if (kept && kept.message.seq !== seq)
      return; // another edit has begun
    this.#written.keepDraft(conv, { text: begun, ...(!done && { edited }) });
    if (conv === this.#conv && (!done || this.#edited))
      this.#load();
  }

  /** Fits the box to its text, and enables the button if it may send. */
  #fit() {
    const { input } = this;
    input.style.height = "auto";
    input.style.height = `${input.scrollHeight}px`;
    const bytes = new TextEncoder().encode(JSON.stringify(input.value)).length;
    const tooLong = bytes > TEXT_BYTES_MAX;
    this.problem.textContent = tooLong
      ? `Too long by ${bytes - TEXT_BYTES_MAX} bytes.` : "";
    this.sendButton.ariaLabel = this.#edited ? "Save" : "Send";
    this.sendButton.disabled = tooLong || !input.value.trim();
  }
}
