// Tells a person who has reset their password, once in each browser.

import { keyOf } from "../base_url.js";
import { showPrompt } from "../ui/ask.js";
import { h } from "../ui/dom.js";

const SEEN_KEY = keyOf("reset-seen");

/** `reset`: `password_reset` of the node's greeting, if it has one. */
export function showResetNotice(reset) {
  if (!reset || localStorage.getItem(SEEN_KEY) === String(reset.ts)
      || document.getElementById("reset-notice"))
    return;
  const time = new Date(reset.ts).toLocaleString(
    undefined, { dateStyle: "long", timeStyle: "short" });
  const dialog = showPrompt("Your password was reset", [
    reset.by ? h("strong", {}, reset.by) : "The operator of this server",
    ` reset it on ${time}. If you did not ask for this, tell whoever runs this `
    + "server."], h("button", { class: "primary" }, "OK"));
  dialog.id = "reset-notice";
  dialog.addEventListener("close", () => localStorage.setItem(SEEN_KEY, reset.ts));
}
