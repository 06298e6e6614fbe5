// Lets a user who has opened someone else's link log out, and then continue with that link.

import { clearAppBadge } from "../alerts/app_badge.js";
import { forgetUser } from "../api.js";
import { t } from "../i18n/i18n.js";
import { Notifications } from "../notifications.js";
import { logOut } from "../sessions/pending_logouts.js";
import { eraseCache, forgetFilesOf } from "../state/storage.js";
import { Written } from "../state/written.js";
import { ask } from "../ui/ask.js";

/**
 * Logs out while no client is running, and removes the user's data from the browser. Returns false if the user cancels.
 * @param {{user: string, token: string, earlierTokens?: never[]}} session
 */
export async function leaveAccount(session) {
  const text = t("Drafts and messages that are only on this device will be deleted.");
  if (!(await ask({ title: t("Log out?"), button: t("Log out"), text }))) return false;
  forgetUser(session);
  logOut(session);
  new Written(session.user).forget();
  clearAppBadge();
  // Revoking the session ends its push device on the server, so only the browser's subscription is left to remove.
  const unsubscribing = new Notifications({ request: async () => {} }).turnOff().catch(() => {});
  await Promise.all([eraseCache(), forgetFilesOf(session.user), unsubscribing]);
  return true;
}
