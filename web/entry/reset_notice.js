// Informs the user, once per browser, that an admin or operator has reset their password.

import { keyOf } from "../base_url.js";
import { deviceStorage } from "../browser/storage.js";
import { t } from "../i18n/i18n.js";
import { showPrompt } from "../ui/ask.js";
import { h } from "../ui/dom.js";
import { formatTime } from "../ui/format.js";

const SEEN_KEY = keyOf("reset-seen");

/** `reset` is the optional `password_reset` field of the `hello` response. */
export function showResetNotice(reset) {
  if (!reset || deviceStorage.getItem(SEEN_KEY) === String(reset.ts) || document.getElementById("reset-notice")) return;
  const time = formatTime(reset.ts, { dateStyle: "long", timeStyle: "short" });
  const text = reset.by
    ? t("{name} reset your password on {time}. If you did not request this, contact the server operator.", {
        name: h("strong", {}, h("bdi", {}, reset.by)),
        time,
      })
    : t("The server operator reset your password on {time}. If you did not request this, contact them.", { time });
  const dialog = showPrompt(t("Your password was reset"), text, h("button", { class: "primary" }, t("OK")));
  dialog.id = "reset-notice";
  dialog.addEventListener("close", () => deviceStorage.setItem(SEEN_KEY, reset.ts));
}
