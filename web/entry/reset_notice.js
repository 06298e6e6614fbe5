// Tells a person who has reset their password, once in each browser.

import { keyOf } from "../base_url.js";
import { t } from "../i18n/i18n.js";
import { showPrompt } from "../ui/ask.js";
import { h } from "../ui/dom.js";
import { formatTime } from "../ui/format.js";

const SEEN_KEY = keyOf("reset-seen");

/** `reset`: `password_reset` of the node's greeting, if it has one. */
export function showResetNotice(reset) {
  if (!reset || localStorage.getItem(SEEN_KEY) === String(reset.ts) || document.getElementById("reset-notice")) return;
  const time = formatTime(reset.ts, { dateStyle: "long", timeStyle: "short" });
  const text = reset.by
    ? t("{name} reset your password on {time}. If you did not request this, contact the server operator.", {
        name: h("strong", {}, h("bdi", {}, reset.by)),
        time,
      })
    : t("The server operator reset your password on {time}. If you did not request this, contact them.", { time });
  const dialog = showPrompt(t("Your password was reset"), text, h("button", { class: "primary" }, t("OK")));
  dialog.id = "reset-notice";
  dialog.addEventListener("close", () => localStorage.setItem(SEEN_KEY, reset.ts));
}
