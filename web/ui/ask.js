// Alert and confirmation dialogs.

import { t } from "../i18n/i18n.js";
import { showDialog, uniqueId } from "./dialog.js";
import { h } from "./dom.js";

/** Returns the dialog. Each button closes it, and the first has the focus. */
export function showPrompt(title, text, ...buttons) {
  const words = h("p", { id: uniqueId() }, text);
  buttons[0].autofocus = true;
  const dialog = showDialog(title, words, h("form", { method: "dialog", class: "ask-buttons" }, buttons));
  dialog.classList.add("ask");
  dialog.setAttribute("aria-describedby", words.id);
  return dialog;
}

/** Resolves with true if the user confirms. */
export function ask({ title, text, button }) {
  const dialog = showPrompt(
    title,
    text,
    h("button", { class: "quiet", value: "no" }, t("Cancel")),
    h("button", { class: "primary danger", value: "yes" }, button),
  );
  return new Promise(resolve => dialog.addEventListener("close", () => resolve(dialog.returnValue === "yes")));
}
