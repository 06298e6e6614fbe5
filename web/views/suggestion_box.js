// The autocomplete list for mentions and emoji. The focus stays in the composer: the arrow keys select, Enter and Tab
// accept, and Escape closes the list.

import { uniqueId } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { isComposing, isTouchScreen } from "../ui/keys.js";
import { codeBlockAt } from "../ui/markdown/code_blocks.js";

export class SuggestionBox {
  #input;
  #sources;
  #editor;
  #start = 0;
  #typed = "";
  #options = [];
  #at = 0;
  #dismissed = null; // the start index of the word whose suggestions were dismissed with Escape

  /**
   * Each source is a function of (text, caret) that returns null or
   * {start, options: [{text, label, onPick?}], title, summary, isComplete?}. If `isComplete` is set, the first option
   * is inserted automatically. `editor` is the input's TextEditor.
   */
  constructor(input, { sources, editor }) {
    this.#input = input;
    this.#sources = sources;
    this.#editor = editor;
    this.list = h("ul", { id: uniqueId(), class: "mention-list", role: "listbox" });
    this.count = h("span", { class: "visually-hidden", role: "status" });
    this.element = h("div", { class: "mention-box", hidden: true }, this.list);
    input.setAttribute("aria-autocomplete", "list");
    input.setAttribute("aria-controls", this.list.id);
    input.addEventListener("click", () => this.update());
    input.addEventListener("blur", () => this.close());
    input.addEventListener(
      "keyup",
      ({ key }) => ["ArrowLeft", "ArrowRight", "Home", "End"].includes(key) && this.update(),
    );
  }

  get open() {
    return !this.element.hidden;
  }

  /** Call this when the text, the caret or a source has changed. */
  update({ mayReplace = false } = {}) {
    const { value, selectionStart: caret, selectionEnd } = this.#input;
    const found =
      caret === selectionEnd && document.activeElement === this.#input && !codeBlockAt(value, caret)
        ? this.#sources.map(source => source(value, caret)).find(Boolean)
        : null;
    if (found?.start !== this.#dismissed) this.#dismissed = null;
    if (!found?.options.length || this.#dismissed !== null) return this.close();
    // Keep the selected option when late results from the server extend the list.
    const typed = value.slice(found.start, caret);
    const chosen = typed === this.#typed && this.#options[this.#at]?.text;
    this.#start = found.start;
    this.#typed = typed;
    this.#options = found.options;
    this.#at = Math.max(
      0,
      found.options.findIndex(({ text }) => text === chosen),
    );
    if (found.isComplete && mayReplace) this.#pick(found.options[0], "");
    else this.#draw(found);
  }

  close() {
    this.element.hidden = true;
    this.#options = [];
    this.count.textContent = "";
    this.#input.removeAttribute("aria-activedescendant");
  }

  /** Returns whether the key was handled. */
  onKey(event) {
    if (!this.open || event.shiftKey || isComposing(event) || (event.key === "Enter" && isTouchScreen())) return false;
    switch (event.key) {
      case "ArrowDown":
        this.#choose(this.#at + 1);
        break;
      case "ArrowUp":
        this.#choose(this.#at - 1);
        break;
      case "Enter":
      case "Tab":
        this.#pick(this.#options[this.#at]);
        break;
      case "Escape":
        this.#dismissed = this.#start;
        this.close();
        break;
      default:
        return false;
    }
    event.preventDefault();
    return true;
  }

  #draw({ title, summary }) {
    this.list.replaceChildren(
      ...this.#options.map((option, i) =>
        h(
          "li",
          {
            id: `${this.list.id}-${i}`,
            role: "option",
            class: "mention-option",
            // Keeps the composer focused, so that the on-screen keyboard stays open.
            onPointerdown: event => event.preventDefault(),
            onMousedown: event => event.preventDefault(),
            onClick: () => this.#pick(option),
          },
          option.label,
        ),
      ),
    );
    this.element.hidden = false;
    this.list.ariaLabel = title;
    this.count.textContent = summary;
    this.#choose(this.#at);
  }

  #choose(at) {
    const count = this.#options.length;
    this.#at = (at + count) % count;
    [...this.list.children].forEach((option, i) => option.setAttribute("aria-selected", String(i === this.#at)));
    this.#input.setAttribute("aria-activedescendant", `${this.list.id}-${this.#at}`);
  }

  #pick({ text, onPick }, separator = " ") {
    const { value, selectionStart: caret } = this.#input;
    const end = /^\s/.test(value.slice(caret)) ? "" : separator;
    this.close();
    this.#editor.replace({ from: this.#start, to: caret, insert: text + end });
    onPick?.();
  }
}
