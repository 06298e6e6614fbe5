// The keys that work everywhere in the page, and the dialog that lists all keys.

import { showDialog } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { isComposing } from "../ui/keys.js";
import { Switcher } from "./switcher.js";

const IS_APPLE = /Mac|iPhone|iPad/.test(navigator.platform);
const [CTRL, ALT] = IS_APPLE ? ["⌘", "⌥"] : ["Ctrl", "Alt"];

const KEYS = [
  ["Go to a conversation or a person", CTRL, "K"],
  ["Previous conversation", ALT, "↑"],
  ["Next conversation", ALT, "↓"],
  ["Previous unread conversation", ALT, "Shift", "↑"],
  ["Next unread conversation", ALT, "Shift", "↓"],
  ["Edit your last message", "↑"],
  ["Start a new line", "Shift", "Enter"],
  ["Cancel, close, or leave the message box", "Esc"],
  ["Move between messages", "↑", "↓"],
  ["Show a message's actions", "Enter"],
  ["Show these keys", "?"],
  ["Show these keys while you write", CTRL, "/"],
];

export function showKeys() {
  showDialog("Keyboard shortcuts",
    h("dl", { class: "shortcuts" }, KEYS.flatMap(([text, ...keys]) => [
      h("dt", {}, text), h("dd", {}, keys.map(key => h("kbd", {}, key)))])));
}

/** Listens until `signal` aborts. `list`: the ConversationList.
 * `onOpen(conversation)`: the user has chosen one. */
export function followKeys(store, { list, onOpen }, signal) {
  const actionOf = ({ key, ctrlKey, metaKey, altKey, shiftKey, target }) => {
    const hasCtrl = (ctrlKey || metaKey) && !altKey;
    if (hasCtrl && !shiftKey && key.toLowerCase() === "k")
      return () => new Switcher(store, onOpen).open();
    const step = { ArrowUp: -1, ArrowDown: 1 }[key];
    if (altKey && step)
      return () => shiftKey ? list.openNextUnread(step) : list.openNext(step);
    // In a box, "?" is text: it can be a whole message.
    const asksForKeys = hasCtrl ? key === "/"
      : key === "?" && !target.matches("input, textarea");
    return asksForKeys ? showKeys : null;
  };
  addEventListener("keydown", event => {
    const action = !isComposing(event) && actionOf(event);
    if (!action || document.querySelector("dialog[open]"))
      return;
    event.preventDefault();
    event.stopPropagation(); // the arrows mean something else to the views
    action();
  }, { signal, capture: true });
}
