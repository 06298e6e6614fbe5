// Tells a person who has reset their password, once in each browser.

import { keyOf } from "../base_url.js";
import { h } from "../ui/dom.js";

const SEEN_KEY = keyOf("reset-seen");

/** `reset`: `password_reset` of the node's greeting, if it has one. */
export function showResetNotice(reset) {
  if (!reset || localStorage.getItem(SEEN_KEY) === String(reset.ts)
      || document.getElementById("reset-notice"))
    return;
  const time = new Date(reset.ts).toLocaleString(
    undefined, { dateStyle: "long", timeStyle: "short" });
  const dialog = h("dialog", {
    id: "reset-notice", class: "dialog ask", "aria-labelledby": "reset-h",
    "aria-describedby": "reset-text",
    onClose: () => {
      localStorage.setItem(SEEN_KEY, reset.ts);
      dialog.remove();
    },
  },
  h("h2", { id: "reset-h" }, "Your password was reset"),
  h("p", { id: "reset-text" },
    reset.by ? h("strong", {}, reset.by) : "The operator of this server",
    ` reset it on ${time}. If you did not ask for this, tell whoever runs this `
    + "server."),
  h("form", { method: "dialog", class: "ask-buttons" },
    h("button", { class: "primary" }, "OK")));
  document.getElementById("app").append(dialog);
  dialog.showModal();
}
