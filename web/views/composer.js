// The box to write and edit messages. Enter sends, and Shift+Enter
// makes a new line; on touch screens a button sends. Every change is saved as a
// draft, see written.js.

import { is_message } from "../client/entries.js";
import { h, icon, icon_button } from "../ui/dom.js";
import { beginning_of, text_of } from "../ui/format.js";
import { is_composing, is_touch_screen } from "../ui/keys.js";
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
  #on_sent;
  #conv = null;
  #told_at = -Infinity;
  #pause_timer = null;
  #edited = null; // the message that is being edited
  #below = ""; // the draft that comes back after an edit
  #names;

  /** `written`: stores the drafts. `on_sent()`: a new message was sent. */
  constructor(store, { written, on_sent }) {
    this.#store = store;
    this.#written = written;
    this.#on_sent = on_sent;
    this.#build();
  }

  #build() {
    this.input = h("textarea", {
      id: "composer", rows: 1, placeholder: "Write a message",
      "aria-label": "Message", dir: "auto",
      enterkeyhint: is_touch_screen() ? "enter" : "send",
      on_input: () => this.#on_input(), on_keydown: e => this.#on_key(e),
    });
    this.#names = new MentionBox(this.input, {
      people: () => this.#people(), on_pick: () => this.#on_input() });
    this.send_button = h("button", {
      type: "submit", class: "send", "aria-label": "Send", disabled: true,
      // Keeps the focus in the box, so that a phone's keyboard stays open.
      on_mousedown: event => event.preventDefault(),
    }, icon("send"));
    this.problem = h("p", { class: "problem", role: "alert" });
    this.edited_text = h("span", { class: "edit-text" });
    this.edit_bar = h("div", { class: "edit-bar", hidden: true }, icon("edit"),
      h("strong", {}, "Editing"), this.edited_text,
      icon_button("close", "Cancel editing", () => this.#end_edit()));
    this.element = h("form", {
      class: "composer", on_submit: event => {
        event.preventDefault();
        this.#send();
      },
    }, this.problem, this.edit_bar,
       h("div", { class: "composer-box" }, this.#names.element,
         this.#names.count, this.input, this.send_button));
  }

  /** The people that the user can mention. None while editing, because an edit
   * does not mention anybody. */
  #people() {
    const store = this.#store;
    const members = store.members_of(this.#conv)?.keys() ?? [];
    return this.#edited ? [] : [...members].filter(name => name !== store.me)
      .map(name => ({ name, status: store.presence_of(name)?.status }));
  }

  /** Opens a conversation with its draft. */
  open(conv) {
    if (conv === this.#conv)
      return;
    this.#stop_typing();
    this.#conv = conv;
    this.#load();
    // In a frame, this would take the focus from the page around it.
    if (matchMedia("(hover: hover)").matches && parent === window)
      this.input.focus();
  }

  /** Another tab has changed a draft. Ignored while the user writes here. */
  redraw_draft(conv) {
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
    this.edit_bar.hidden = !edited;
    this.edited_text.textContent = edited
      ? beginning_of(text_of(edited.message)) : "";
    this.input.value = edited?.text ?? text;
    this.#fit();
  }

  #keep() {
    const { value } = this.input;
    this.#written.keep_draft(this.#conv, this.#edited
      ? { text: this.#below, edited: { message: this.#edited, text: value } }
      : { text: value });
  }

  /** Starts to edit a message. The draft of a new one comes back afterwards. */
  edit({ conv, seq, body }) {
    const message = { conv, seq, body };
    this.#show(this.#edited ? this.#below : this.input.value,
               { message, text: text_of(message) });
    this.#keep();
    this.input.focus();
  }

  #end_edit() {
    this.#show(this.#below);
    this.#keep();
    this.input.focus();
  }

  /** Puts a message that was not sent back into the box, before the draft. */
  take_back(entry) {
    const begun = this.#edited ? this.#below : this.input.value;
    this.#show([text_of(entry), begun].filter(Boolean).join("\n"));
    this.#keep();
    this.input.focus();
  }

  #edit_last() {
    const { me, current } = this.#store;
    const last = current.log.lines.findLast(line => is_message(line)
      && line.from === me && line.deleted === undefined);
    if (last)
      this.edit(last);
    return last !== undefined;
  }

  #on_key(event) {
    // A key that an input method uses is not a command for this page.
    if (is_composing(event) || this.#names.on_key(event))
      return;
    if (event.key === "Escape" && this.#edited) {
      event.preventDefault();
      this.#end_edit();
    } else if (event.key === "ArrowUp" && !this.input.value
               && this.#edit_last()) {
      event.preventDefault();
    }
    const sends = !event.shiftKey && !event.altKey
      && (!is_touch_screen() || event.ctrlKey || event.metaKey);
    if (event.key !== "Enter" || !sends)
      return;
    event.preventDefault();
    this.#send();
  }

  #on_input() {
    this.#fit();
    this.#keep();
    this.#names.update();
    if (this.#edited || !this.input.value.trim())
      return this.#stop_typing();
    clearTimeout(this.#pause_timer);
    this.#pause_timer = setTimeout(() => this.#stop_typing(), TYPING_PAUSE_MS);
    if (performance.now() - this.#told_at < TYPING_EVERY_MS)
      return;
    this.#told_at = performance.now();
    this.#store.client.typing(this.#conv, true);
  }

  #stop_typing() {
    clearTimeout(this.#pause_timer);
    if (this.#told_at === -Infinity)
      return;
    this.#told_at = -Infinity;
    this.#store.client.typing(this.#conv, false);
  }

  #send() {
    const text = this.input.value.trim();
    if (!text || this.send_button.disabled)
      return;
    if (this.#edited)
      return this.#save_edit(text);
    if (this.#written.is_full) {
      this.problem.textContent = "Too many messages are waiting to be sent. "
        + "Please wait for the connection.";
      return;
    }
    this.#stop_typing();
    this.#names.close();
    // Send before the draft is deleted, so that the text is never lost.
    this.#store.send(text);
    this.#show("");
    this.#keep();
    this.#on_sent();
  }

  async #save_edit(text) {
    const message = this.#edited;
    const { conv, seq } = message;
    const edited = { message, text };
    this.#end_edit();
    if (text === text_of(message))
      return;
    // Keep the edit until the node has it: no reload and no error may lose it.
    this.#written.keep_draft(conv, { text: this.input.value, edited });
    const done = await this.#store.edit(message, text);
    const { text: begun, edited: kept } = this.#written.draft(conv);
    if (kept && kept.message.seq !== seq)
      return; // another edit has begun
    this.#written.keep_draft(conv, { text: begun, ...(!done && { edited }) });
    if (conv === this.#conv && (!done || this.#edited))
      this.#load();
  }

  /** Fits the box to its text, and enables the button if it may send. */
  #fit() {
    const { input } = this;
    input.style.height = "auto";
    input.style.height = `${input.scrollHeight}px`;
    const bytes = new TextEncoder().encode(JSON.stringify(input.value)).length;
    const too_long = bytes > TEXT_BYTES_MAX;
    this.problem.textContent = too_long
      ? `Too long by ${bytes - TEXT_BYTES_MAX} bytes.` : "";
    this.send_button.ariaLabel = this.#edited ? "Save" : "Send";
    this.send_button.disabled = too_long || !input.value.trim();
  }
}
