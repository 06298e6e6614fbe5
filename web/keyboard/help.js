// The dialog that lists the keyboard shortcuts.

import { FORMATS } from "../editing/formatting.js";
import { t } from "../i18n/i18n.js";
import { showDialog } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { isApple } from "../ui/keys.js";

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

export function showHelp() {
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
