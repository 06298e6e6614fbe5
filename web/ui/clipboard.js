// Copies text to the clipboard.

import { t } from "../i18n/i18n.js";
import { h } from "./dom.js";

function copyBySelection(text) {
  const focused = document.activeElement;
  const box = h("textarea", { class: "visually-hidden", readonly: true }, text);
  box.style.top = "0";
  box.style.whiteSpace = "pre"; // preserves the indentation of code
  // Append the temporary text box to the topmost dialog, if any, because text outside it cannot be selected.
  ([...document.querySelectorAll("dialog[open]")].at(-1) ?? document.body).append(box);
  box.focus({ preventScroll: true });
  box.select();
  const isCopied = document.execCommand("copy");
  box.remove();
  focused?.focus({ preventScroll: true });
  return isCopied;
}

/** Returns whether the text was copied. On failure, shows it in a prompt for manual copying. */
export async function copyText(text) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    // The Clipboard API is unavailable over plain HTTP and in most iframes.
    if (copyBySelection(text)) return true;
    prompt(t("Copy this:"), text);
    return false;
  }
}
