// The undo history of one text. A state is {text, start, end}: the text and its selection.

/** Beyond this limit, the oldest steps are dropped. */
const STEPS_MAX = 200;

export class EditHistory {
  #done = []; // steps: {before, after}
  #undone = [];
  #run; // the `run` of the latest change

  constructor(text) {
    this.state = { text, start: text.length, end: text.length };
  }

  /** Records the selection, which undoing the next change restores. */
  select({ start, end }) {
    if (start !== this.state.start || end !== this.state.end) this.#run = undefined;
    this.state = { ...this.state, start, end };
  }

  /** Records a change. Consecutive changes with the same `run`, such as typed letters, form one step per word. */
  record(after, run) {
    const before = this.state;
    if (after.text === before.text) return;
    if (run && run === this.#run) this.#done.at(-1).after = after;
    else this.#done = [...this.#done, { before, after }].slice(-STEPS_MAX);
    this.#run = /\s/.test(after.text.charAt(after.start - 1)) ? undefined : run;
    this.#undone = [];
    this.state = after;
  }

  undo() {
    return this.#move(this.#done, this.#undone, "before");
  }

  redo() {
    return this.#move(this.#undone, this.#done, "after");
  }

  #move(from, to, side) {
    this.#run = undefined;
    if (from.length > 0) {
      to.push(from.pop());
      this.state = to.at(-1)[side];
    }
    return this.state;
  }
}
