// The notice above a composer that tells a member about slow mode, and counts down to their next message.

import { t } from "../i18n/i18n.js";
import { h, icon } from "../ui/dom.js";
import { durationText } from "../ui/format.js";
import { isSlowed, SlowModeWait } from "./slow_mode_wait.js";
// @ts-expect-error: only the bundler resolves style sheets
import "./slow_mode.css";

const TICK_MS = 250;
/** A longer wait is shown in minutes. */
const EXACT_S_MAX = 90;

/** Store -> SlowModeWait, shared by the composers of the conversation and the thread. */
const waits = new WeakMap();

/**
 * @param {number} waitS
 * @param {number} intervalS
 */
function describeWait(waitS, intervalS) {
  if (waitS === 0) return t("Slow mode: {duration} between messages.", { duration: durationText(intervalS) });
  if (waitS === Infinity) return t("Slow mode: your previous message is still being sent.");
  const duration = durationText(waitS > EXACT_S_MAX ? Math.ceil(waitS / 60) * 60 : waitS);
  return t("Slow mode: you can send again in {duration}.", { duration });
}

export class SlowModeNotice {
  #store;
  #element;
  /** @type {SlowModeWait} */
  #wait;
  #countdown = h("span", { role: "timer" });
  #refusal = h("strong", { role: "alert" });
  /** The conversation in which the user has tried to send too early. */
  #refusedIn = null;
  /** The size of the outbox at that time. A later message has a label of its own if it is refused. */
  #unsentCount = 0;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;

  /**
   * @param {any} store
   * @param {HTMLElement} element
   */
  constructor(store, element) {
    if (!waits.has(store)) waits.set(store, new SlowModeWait(store.client, () => store.changed()));
    this.#store = store;
    this.#element = element;
    this.#wait = waits.get(store);
    element.className = "slow-mode";
    element.append(icon("clock"), h("span", {}, this.#refusal, " ", this.#countdown));
    // The refusal is about the text as it was.
    element.closest("form")?.addEventListener("input", () => {
      this.#refusedIn = null;
      this.draw();
    });
  }

  #countUnsent() {
    return this.#store.client.outbox.of(this.#store.openConv).length;
  }

  /** Returns whether the user may send now. If not, the notice says that the message was not sent. */
  admits() {
    const { current } = this.#store;
    const isEarly = this.#wait.secondsIn(current) > 0;
    this.#refusedIn = isEarly ? current : null;
    this.#unsentCount = this.#countUnsent();
    this.draw();
    return !isEarly;
  }

  draw() {
    const { current } = this.#store;
    const waitS = this.#wait.secondsIn(current);
    if (waitS === 0 || current !== this.#refusedIn || this.#countUnsent() > this.#unsentCount) this.#refusedIn = null;
    this.#element.hidden = !isSlowed(current);
    for (const [part, text] of [
      [this.#refusal, this.#refusedIn ? t("Not sent.") : ""],
      [this.#countdown, this.#element.hidden ? "" : describeWait(waitS, current.slowModeS)],
    ])
      if (part.textContent !== text) part.textContent = text;
    clearTimeout(this.#timer);
    if (waitS > 0 && waitS < Infinity && this.#element.isConnected)
      this.#timer = setTimeout(() => this.draw(), TICK_MS);
  }
}
