// Adds undo and formatting shortcuts to a textarea. Browsers discard their undo history when a script changes the text,
// so the editor keeps its own. That history stores whole texts, so even a change that bypasses the editor can be undone.

import { shortcutOf } from "../ui/keys.js";
import { EditHistory } from "./edit_history.js";
import { closeSpans, FORMATS } from "./formatting.js";

/** How many drafts keep their undo history. The least recently opened one is dropped first. */
const HISTORIES_MAX = 10;
/** The EditHistory method for each shortcut and `inputType`. The Edit menu and iOS gestures cause input events. */
const STEPS = { Z: "undo", "shift+Z": "redo", Y: "redo", historyUndo: "undo", historyRedo: "redo" };
const TYPING = ["insertText", "deleteContentBackward", "deleteContentForward"];

export class TextEditor {
  #input;
  #onChange;
  #histories = new Map();
  #history = new EditHistory("");
  /** The histories of the drafts in which a formatting shortcut was used. */
  #formatted = new WeakSet();
  /** Whether an IME composition or `replace` is running. Its input events form a single undo step. */
  #isComposing = false;
  #isReplacing = false;

  /** `onChange({isTyped})` is called after every change except `load`. */
  constructor(input, onChange) {
    this.#input = input;
    this.#onChange = onChange;
    input.addEventListener("beforeinput", event => this.#onBeforeInput(event));
    input.addEventListener("input", event => this.#onInput(event));
    input.addEventListener("compositionstart", () => {
      this.#record();
      this.#isComposing = true;
    });
    input.addEventListener("compositionend", () => this.#record());
  }

  get #state() {
    const { value: text, selectionStart: start, selectionEnd: end } = this.#input;
    return { text, start, end };
  }

  /** The text to send. Without a formatting shortcut, delimiters stay as typed, as in "rm *.o *". */
  get finishedText() {
    const { value } = this.#input;
    return (this.#formatted.has(this.#history) ? closeSpans(value) : value).trim();
  }

  /** Shows the draft with this key. If its text has changed since it was last shown, that change can be undone. */
  load(key, text) {
    this.#history = this.#histories.get(key) ?? new EditHistory(text);
    const others = [...this.#histories].filter(([other]) => other !== key);
    this.#histories = new Map([...others, [key, this.#history]].slice(-HISTORIES_MAX));
    if (this.#input.value !== text) this.#input.value = text;
    this.#record();
  }

  /** Drops the undo history of the current draft. Call `load` afterwards. */
  forget() {
    for (const [key, history] of this.#histories) if (history === this.#history) this.#histories.delete(key);
  }

  /** Replaces a range, by default the selection, as one undo step. `select` is the new selection as [start, end]. */
  replace({ insert, from = this.#state.start, to = this.#state.end, select }) {
    const input = this.#input;
    this.#record();
    const text = input.value.slice(0, from) + insert + input.value.slice(to);
    const [start, end = start] = select ?? [from + insert.length];
    input.focus();
    // `insertText` keeps Undo enabled in the browser's menus. It is slow for many lines in Chrome.
    if (insert && !insert.includes("\n") && document.activeElement === input) {
      input.setSelectionRange(from, to);
      this.#isReplacing = true;
      document.execCommand("insertText", false, insert);
      this.#isReplacing = false;
    }
    this.#history.record({ text, start, end });
    this.#show({ text, start, end });
  }

  /** Returns whether the key was handled. */
  onKey(event) {
    const shortcut = shortcutOf(event);
    const format = FORMATS.find(({ keys }) => keys === shortcut);
    if (!format && !STEPS[shortcut]) return false;
    event.preventDefault();
    this.#record();
    if (format) {
      this.#formatted.add(this.#history);
      this.replace(format.toggle(this.#state));
    } else {
      this.#show(this.#history[STEPS[shortcut]]());
    }
    return true;
  }

  #record() {
    this.#isComposing = false;
    this.#history.record(this.#state);
    this.#history.select(this.#state);
  }

  #show({ text, start, end }) {
    if (this.#input.value !== text) this.#input.value = text;
    this.#input.setSelectionRange(start, end);
    this.#onChange({ isTyped: false });
  }

  #onBeforeInput(event) {
    if (this.#isReplacing || this.#isComposing) return;
    this.#record();
    if (!STEPS[event.inputType] || !event.cancelable) return;
    event.preventDefault();
    this.#onInput(event);
  }

  #onInput({ inputType }) {
    if (this.#isReplacing) return;
    if (STEPS[inputType]) return this.#show(this.#history[STEPS[inputType]]());
    if (!this.#isComposing) this.#history.record(this.#state, TYPING.includes(inputType) && inputType);
    this.#onChange({ isTyped: true });
  }
}
