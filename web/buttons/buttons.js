// Draws the buttons of a message: an approval, or a poll with its counts.

import { click } from "../client/buttons.js";
import { bodyTextOf, isOpen } from "../client/entries.js";
import { numberText, t, tn } from "../i18n/i18n.js";
import { h, icon } from "../ui/dom.js";
import { listNames } from "../ui/format.js";
import "./buttons.css";

export { showPollDialog } from "./poll_dialog.js";

/** Beyond this, views that are no longer in the page are dropped. */
const VIEWS_MAX = 200;
/** A click this soon after a text has changed was meant for what was there before. */
const PAUSE_MS = 1500;
const viewsByStore = new WeakMap();

const sum = numbers => numbers.reduce((total, number) => total + number, 0);
const isUnfinished = ({ stream = "done" }) => stream !== "done";

function mayClick(message, { me, current }) {
  return (
    !message.decided &&
    !message.imported &&
    !isUnfinished(message) &&
    (message.for?.includes(me) ?? true) &&
    !current.mutedUntil &&
    current.readOnly !== "all"
  );
}

function decisionText({ actions, decided, edited }, { me, profiles }) {
  const { label } = actions.find(({ id }) => id === decided.action);
  const { by, key = by, credential } = decided;
  const name = profiles.nameOf(by);
  const text =
    credential === "key" && key !== by
      ? t("The API key {key} chose “{label}” on behalf of {name}.", { key, label, name })
      : by === me
        ? t("You chose “{label}”.", { label })
        : t("{name} chose “{label}”.", { name, label });
  return edited > decided.ts ? `${text} ${t("The message was edited afterwards.")}` : text;
}

function statusText(message, store) {
  if (message.decided) return decisionText(message, store);
  const isForOthers = message.for && !message.for.includes(store.me);
  // `listNames` only counts the people after the third.
  const people = isForOthers && listNames(message.for.map((user, i) => (i < 3 ? store.profiles.nameOf(user) : user)));
  return [
    !message.once && tn("{count} vote", "{count} votes", sum(message.counts ?? [])),
    (message.imported || (isUnfinished(message) && !isOpen(message))) && t("No longer available"),
    people && t("Only for {people}", { people }),
  ]
    .filter(Boolean)
    .join(" · ");
}

/** Changes in place. If each vote replaced the buttons, a busy poll would lose clicks. */
class ButtonsView {
  #store;
  #message;
  #buttons;
  #status;
  #approved = h("blockquote", { dir: "auto" });
  #original = h("details", {}, h("summary", {}, t("Text at the time of the decision")), this.#approved);
  #isBusy = false;
  #pause; // a timer

  constructor({ actions, once }, store) {
    this.#store = store;
    this.#buttons = actions.map(({ id, label }) =>
      h(
        "button",
        { type: "button", onClick: () => this.#click(id) },
        h("span", { class: "choice-mark" }, icon("check")),
        h("bdi", {}, label),
        !once && h("span", { class: "choice-count" }),
      ),
    );
    // A screen reader should announce a decision, but not each vote.
    this.#status = h("p", { role: once && "status" });
    this.element = h(
      "div",
      { class: once ? "choices once" : "choices poll" },
      h("div", {}, this.#buttons),
      this.#status,
      this.#original,
    );
  }

  draw(message) {
    const before = this.#message;
    // A new approval may appear under the pointer, in the place of another one.
    if (before ? before.edited !== message.edited || before.stream !== message.stream : message.once)
      this.#startPause();
    this.#message = message;
    const { actions, once, counts = [], chosen, decided } = message;
    const total = sum(counts) || 1;
    this.#buttons.forEach((button, i) => {
      // Not `disabled`, which would take the focus from whoever has just decided.
      button.ariaDisabled = String(!this.#isEnabled());
      button.ariaPressed = once && !decided ? null : String(actions[i].id === (decided?.action ?? chosen));
      if (once) return;
      button.lastChild.textContent = numberText(counts[i] ?? 0);
      button.style.setProperty("--share", `${(100 * (counts[i] ?? 0)) / total}%`);
    });
    const text = statusText(message, this.#store);
    if (this.#status.textContent !== text) this.#status.textContent = text;
    this.#original.hidden = !decided?.body;
    if (decided?.body) this.#approved.textContent ||= bodyTextOf(decided) || JSON.stringify(decided.body);
  }

  #isEnabled() {
    return !this.#pause && mayClick(this.#message, this.#store);
  }

  #startPause() {
    clearTimeout(this.#pause);
    this.#pause = setTimeout(() => {
      this.#pause = undefined;
      if (this.#store.current) this.draw(this.#message);
    }, PAUSE_MS);
  }

  /** A second click on the own vote takes it back. */
  async #click(action) {
    const store = this.#store;
    const message = this.#message;
    if (this.#isBusy || !this.#isEnabled()) return;
    this.element.ariaBusy = this.#isBusy = true;
    await store.attempt(() => click(store.client, message, action === message.chosen ? "" : action));
    this.element.ariaBusy = this.#isBusy = false;
  }
}

/** Returns the same element for a message each time. The room and a thread each have one. */
export function drawButtons(message, { store, thread }) {
  if (store.blocks.folds(message)) return undefined;
  const views = viewsByStore.get(store) ?? viewsByStore.set(store, new Map()).get(store);
  if (views.size > VIEWS_MAX)
    for (const [key, view] of views) if (view.element.parentNode && !view.element.isConnected) views.delete(key);
  const key = [message.conv, message.id, thread].join(" ");
  if (!views.has(key)) views.set(key, new ButtonsView(message, store));
  views.get(key).draw(message);
  return views.get(key).element;
}
