// Suggests people after an @, in a list above the box. The focus stays
// in the box: the arrow keys choose, Enter and Tab accept, Escape closes.

import { avatar } from "../ui/avatar.js";
import { h } from "../ui/dom.js";
import { isComposing, isTouchScreen } from "../ui/keys.js";
import { begunAt, suggestions } from "../ui/mentions.js";

export class MentionBox {
  #input;
  #handlers;
  #begun = null; // {start, begun}
  #names = [];
  #at = 0;
  #dismissed = null; // where the @ is whose list was closed

  /** `people()`: returns {name, status} of everyone who can be mentioned.
   * `onPick()`: the text of `input` has changed. */
  constructor(input, { people, onPick }) {
    this.#input = input;
    this.#handlers = { people, onPick };
    this.list = h("ul", { id: "mention-list", class: "mention-list",
                          role: "listbox", "aria-label": "People to mention" });
    this.count = h("span", { class: "visually-hidden", role: "status" });
    this.element = h("div", { class: "mention-box", hidden: true }, this.list);
    input.setAttribute("aria-autocomplete", "list");
    input.setAttribute("aria-controls", this.list.id);
    input.addEventListener("click", () => this.update());
    input.addEventListener("blur", () => this.close());
    input.addEventListener("keyup", ({ key }) =>
      ["ArrowLeft", "ArrowRight", "Home", "End"].includes(key)
        && this.update());
  }

  get open() {
    return !this.element.hidden;
  }

  /** Call this when the text or the caret has changed. */
  update() {
    const { value, selectionStart, selectionEnd } = this.#input;
    const begun = selectionStart === selectionEnd
      ? begunAt(value, selectionStart) : null;
    if (begun?.start !== this.#dismissed)
      this.#dismissed = null;
    if (!begun || this.#dismissed !== null)
      return this.close();
    const people = this.#handlers.people();
    const names = suggestions(begun.begun, people.map(({ name }) => name));
    if (names.length === 0)
      return this.close();
    const same = names.join() === this.#names.join();
    this.#begun = begun;
    this.#names = names;
    this.#at = same ? this.#at : 0;
    this.#draw(new Map(people.map(({ name, status }) => [name, status])));
  }

  close() {
    this.element.hidden = true;
    this.#names = [];
    this.count.textContent = "";
    this.#input.removeAttribute("aria-activedescendant");
  }

  /** Returns whether the list has used the key. */
  onKey(event) {
    if (!this.open || event.shiftKey || isComposing(event)
        || (event.key === "Enter" && isTouchScreen()))
      return false;
    switch (event.key) {
      case "ArrowDown":
        this.#choose(this.#at + 1);
        break;
      case "ArrowUp":
        this.#choose(this.#at - 1);
        break;
      case "Enter":
      case "Tab":
        this.#pick(this.#names[this.#at]);
        break;
      case "Escape":
        this.#dismissed = this.#begun.start;
        this.close();
        break;
      default:
        return false;
    }
    event.preventDefault();
    return true;
  }

  #draw(statuses) {
    this.list.replaceChildren(...this.#names.map((name, i) => h("li", {
      id: `mention-${i}`, role: "option", class: "mention-option",
      // Keeps the focus in the box, and a phone's keyboard open.
      onPointerdown: event => event.preventDefault(),
      onMousedown: event => event.preventDefault(),
      onClick: () => this.#pick(name),
    }, avatar(name, { size: "small", status: statuses.get(name) }), name)));
    this.element.hidden = false;
    const count = this.#names.length;
    this.count.textContent
      = `${count} ${count === 1 ? "person" : "people"} to mention`;
    this.#choose(this.#at);
  }

  #choose(at) {
    const count = this.#names.length;
    this.#at = (at + count) % count;
    [...this.list.children].forEach((option, i) =>
      option.setAttribute("aria-selected", String(i === this.#at)));
    this.#input.setAttribute("aria-activedescendant", `mention-${this.#at}`);
  }

  #pick(name) {
    const { start } = this.#begun;
    const { value, selectionStart } = this.#input;
    const blank = /^\s/.test(value.slice(selectionStart)) ? "" : " ";
    this.#input.setRangeText(`@${name}${blank}`, start, selectionStart, "end");
    this.close();
    this.#input.focus();
    this.#handlers.onPick();
  }
}
