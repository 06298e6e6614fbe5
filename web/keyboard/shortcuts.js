// Global keyboard shortcuts, and the dialog that lists them.

import { FORMATS } from "../editing/formatting.js";
import { t } from "../i18n/i18n.js";
import { showDialog } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { isApple, isComposing, letterOf } from "../ui/keys.js";
import { Switcher } from "./switcher.js";

const [CTRL, ALT] = isApple() ? ["⌘", "⌥"] : ["Ctrl", "Alt"];

const listKeys = () => [
  [t("Go to a conversation or a person"), CTRL, "K"],
  [t("Previous conversation"), ALT, "↑"],
  [t("Next conversation"), ALT, "↓"],
  [t("Previous unread conversation"), ALT, "Shift", "↑"],
  [t("Next unread conversation"), ALT, "Shift", "↓"],
  [t("Move in the conversation list"), "↑", "↓"],
  [t("Show a conversation's options"), "Shift", "F10"],
  [t("Edit your last message"), "↑"],
  [t("Start a new line"), "Shift", "Enter"],
  [t("Send from inside a code block"), CTRL, "Enter"],
  ...FORMATS.map(({ label, keys }) => [
    label(),
    CTRL,
    ...keys.replace("alt", ALT).replace("shift", "Shift").split("+"),
  ]),
  [t("Undo"), CTRL, "Z"],
  [t("Redo"), CTRL, "Shift", "Z"],
  [t("Cancel, close, or leave the message box"), "Esc"],
  [t("Move between messages"), "↑", "↓"],
  [t("Show a message's actions"), "Enter"],
  [t("Keyboard shortcuts"), "?"],
  [t("Keyboard shortcuts (while typing)"), CTRL, "/"],
];

export function showKeys() {
  showDialog(
    t("Keyboard shortcuts"),
    h(
      "dl",
      { class: "shortcuts" },
      listKeys().flatMap(([text, ...keys]) => [
        h("dt", {}, text),
        h(
          "dd",
          {},
          keys.map(key => h("kbd", {}, key)),
        ),
      ]),
    ),
  );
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
  const actionOf = ({ key, code, ctrlKey, metaKey, altKey, shiftKey, target }) => {
    const hasCtrl = (ctrlKey || metaKey) && !altKey;
    if (hasCtrl && !shiftKey && letterOf({ key, code }) === "K") return () => new Switcher(store, handlers).open();
    const step = { ArrowUp: -1, ArrowDown: 1 }[key];
    if (altKey && step) return () => (shiftKey ? list.openNextUnread(step) : list.openNext(step));
    // In a text input, "?" must type the character, even if the input is empty.
    const asksForKeys = hasCtrl ? key === "/" : key === "?" && !target.matches("input, textarea");
    return asksForKeys ? showKeys : null;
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
