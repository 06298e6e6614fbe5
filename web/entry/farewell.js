// The last screen of somebody who has deleted their account.

import { accountNoticeFor } from "../api.js";
import { messageCard } from "./card.js";

const POLL_MS = 1000;
const UNDER_WAY = "Your account is being removed";

/** Shows the progress, which the node gives as its reason to refuse the token. */
export function farewellCard({ token }, onClose) {
  const card = messageCard("Goodbye", `${UNDER_WAY}.`, onClose, "OK");
  const line = card.querySelector(".lead");
  line.setAttribute("role", "status");
  async function refresh() {
    line.textContent = await accountNoticeFor({ token }) ?? line.textContent;
    if (card.isConnected && line.textContent.startsWith(UNDER_WAY))
      setTimeout(refresh, POLL_MS);
  }
  setTimeout(refresh, POLL_MS);
  return card;
}
