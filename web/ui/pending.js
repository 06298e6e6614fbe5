// Tells the user that the server has not confirmed an action yet.

import { t } from "../i18n/i18n.js";
import { h } from "./dom.js";

/** A quick action shows nothing. */
const SHOWN_AFTER_MS = 500;

let count = 0;
/** @type {AbortController} */
let ended;

/** @param {AbortSignal} signal */
function showUntil(signal) {
  const element = h("div", { class: "pending", role: "status", popover: "manual" }, h("span", { class: "spinner" }));
  // Screen readers ignore everything outside a modal dialog.
  const place = () => {
    ([...document.querySelectorAll("dialog[open]")].at(-1) ?? document.body).append(element);
    if (element.lastChild !== element.firstChild) element.showPopover();
  };
  const timer = setTimeout(() => {
    element.append(t("Waiting for the server…"));
    place();
  }, SHOWN_AFTER_MS);
  document.body.append(element);
  document.addEventListener("close", place, { capture: true, signal });
  signal.addEventListener("abort", () => {
    clearTimeout(timer);
    element.remove();
  });
}

/** Shows the indicator until each caller has called the function that it got. */
export function showPending() {
  if (count++ === 0) {
    ended = new AbortController();
    if (globalThis.document?.body) showUntil(ended.signal);
  }
  return () => --count === 0 && ended.abort();
}
