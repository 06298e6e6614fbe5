// Global keyboard shortcuts. help.js lists them.

import { isComposing, letterOf } from "../ui/keys.js";
import { Switcher } from "./switcher.js";

export function showKeys(store) {
  store.attempt(async () => (await import("./help.js")).showHelp());
}

/** Moves the focus to the composer for a printable key that nothing else takes. The browser then types the key there. */
function typeInComposer({ key, ctrlKey, metaKey, target }) {
  if (!/^\S$/u.test(key) || ctrlKey || metaKey || target.closest("input, textarea, select, [popover], [role=menu]"))
    return;
  const inputs = [...document.querySelectorAll(".composer textarea")].filter(input => input.offsetParent !== null);
  (target.closest(".chat") ? inputs[0] : inputs.at(-1))?.focus(); // an open thread's composer is the last
}

/** Listens until `signal` aborts. `list` is the ConversationList. The other options are for the Switcher. */
export function followKeys(store, { list, ...handlers }, signal) {
  store.showSwitcher = text => new Switcher(store, handlers).open(text);
  const actionOf = ({ key, code, ctrlKey, metaKey, altKey, shiftKey, target }) => {
    const hasCtrl = (ctrlKey || metaKey) && !altKey;
    if (hasCtrl && !shiftKey && letterOf({ key, code }) === "K") return () => new Switcher(store, handlers).open();
    const step = { ArrowUp: -1, ArrowDown: 1 }[key];
    if (altKey && step) return () => (shiftKey ? list.openNextUnread(step) : list.openNext(step));
    // In a text input, "?" must type the character, even if the input is empty.
    const asksForKeys = hasCtrl ? key === "/" : key === "?" && !target.matches("input, textarea");
    return asksForKeys ? () => showKeys(store) : null;
  };
  addEventListener(
    "keydown",
    event => {
      const action = !isComposing(event) && actionOf(event);
      if (document.querySelector("dialog[open]")) return;
      if (!action) return typeInComposer(event);
      event.preventDefault();
      event.stopPropagation(); // the views have their own arrow key handlers
      action();
    },
    { signal, capture: true },
  );
}
