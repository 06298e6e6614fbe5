// The screen shown after users delete their own account.

import { whySessionEnded } from "../api.js";
import { errorText } from "../i18n/errors.js";
import { t } from "../i18n/i18n.js";
import { messageCard } from "./card.js";

const POLL_MS = 1000;

/** Polls the deletion's progress, which the server reports as the `reason` for rejecting the old token. */
export function deletionNotice({ token }, onClose) {
  const card = messageCard(t("Goodbye"), t("Your account is being deleted."), onClose, t("OK"));
  // The standard footer says that messages are stored safely, which would mislead after an account deletion.
  card.querySelector(".login-foot").remove();
  const line = card.querySelector(".lead");
  line.setAttribute("role", "status");
  async function refresh() {
    const rejection = await whySessionEnded({ token });
    if (rejection?.reason) line.textContent = errorText(rejection);
    if (card.isConnected && rejection?.reason !== "account_removed") setTimeout(refresh, POLL_MS);
  }
  setTimeout(refresh, POLL_MS);
  return card;
}
