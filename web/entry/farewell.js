// The last screen of somebody who has deleted their account.

import { whySessionEnded } from "../api.js";
import { errorText } from "../i18n/errors.js";
import { t } from "../i18n/i18n.js";
import { messageCard } from "./card.js";

const POLL_MS = 1000;

/** Shows the progress, which the node gives as its reason to refuse the token. */
export function farewellCard({ token }, onClose) {
  const card = messageCard(t("Goodbye"), t("Your account is being deleted."), onClose, t("OK"));
  card.querySelector(".login-foot").remove(); // it promises that messages are kept
  const line = card.querySelector(".lead");
  line.setAttribute("role", "status");
  async function refresh() {
    const refusal = await whySessionEnded({ token });
    if (refusal?.reason) line.textContent = errorText(refusal);
    if (card.isConnected && refusal?.reason !== "account_removed") setTimeout(refresh, POLL_MS);
  }
  setTimeout(refresh, POLL_MS);
  return card;
}
