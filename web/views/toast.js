// A toast for brief messages, mostly errors.

import { h } from "../ui/dom.js";

const SHOWN_MS = 6000;

/** Returns an element that shows the store's `problem` events. */
export function toastView(store) {
  const element = h("div", { class: "toast", role: "alert" });
  let timer = null;
  store.on("problem", ({ text }) => {
    clearTimeout(timer);
    element.textContent = text;
    element.classList.add("shown");
    timer = setTimeout(() => element.classList.remove("shown"), SHOWN_MS);
  });
  return element;
}
