// The dialog that says who has reset the user's password. Loaded only after a reset.

import { t } from "../i18n/i18n.js";
import { showPrompt } from "../ui/ask.js";
import { h } from "../ui/dom.js";
import { formatTime } from "../ui/format.js";

/**
 * @param {{ts: number, by?: string}} reset
 * @param {() => void} onClose
 */
export function showResetDialog(reset, onClose) {
  if (document.getElementById("reset-notice")) return;
  const time = formatTime(reset.ts, { dateStyle: "long", timeStyle: "short" });
  const text = reset.by
    ? t("{name} reset your password on {time}. If you did not request this, contact the server operator.", {
        name: h("strong", {}, h("bdi", {}, reset.by)),
        time,
      })
    : t("The server operator reset your password on {time}. If you did not request this, contact them.", { time });
  const dialog = showPrompt(t("Your password was reset"), text, h("button", { class: "primary" }, t("OK")));
  dialog.id = "reset-notice";
  dialog.addEventListener("close", onClose);
}
