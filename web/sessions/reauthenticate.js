// Asks for the password, or for SSO, when an action needs a recent login.

import { signOnInPopup } from "../entry/sso.js";
import { t } from "../i18n/i18n.js";
import { actionForm, field, showDialog } from "../ui/dialog.js";
import { h } from "../ui/dom.js";

/** Resolves with false if the user cancels. */
function askToReauthenticate(session) {
  const password = h("input", { type: "password", required: true, autofocus: true, autocomplete: "current-password" });
  const closed = new AbortController();
  async function confirm() {
    if (session.hasPassword) await session.reauthenticate(password.value);
    else await session.reauthenticateBySignOn(await signOnInPopup(closed.signal));
    dialog.close("confirmed");
  }
  const dialog = showDialog(
    t("Confirm your identity"),
    actionForm(
      { button: t("Continue"), action: confirm },
      h("p", {}, t("This action needs a recent login.")),
      session.hasPassword
        ? field(t("Your password"), password)
        : h("p", {}, t("Log in again with single sign-on. It opens in a new window.")),
    ),
  );
  dialog.classList.add("reauthenticate");
  dialog.addEventListener("close", () => closed.abort());
  return new Promise(resolve => dialog.addEventListener("close", () => resolve(dialog.returnValue === "confirmed")));
}

/**
 * Returns a function that runs an action. If the server requires a more recent login, it re-authenticates and repeats
 * the action. All actions that are in flight share one prompt, and the user's answer to it.
 */
export function reauthenticating(session) {
  let prompt = null; // the latest one
  let answered = null; // the latest one that has closed
  return async action => {
    const answeredBefore = answered;
    try {
      return await action();
    } catch (error) {
      if (error.reason !== "login_too_old") throw error;
      if (prompt === answeredBefore)
        prompt = askToReauthenticate(session).finally(() => {
          answered = prompt;
        });
      if (!(await prompt)) throw error;
      return action();
    }
  };
}

/** Returns the row that `load` finds, with its secret `field`. The server withholds secrets from admins with an old login. */
export function loadSecret(store, field, load) {
  return store.withRecentLogin(async () => {
    const row = await load();
    if (!row || row[field]) return row;
    throw Object.assign(new Error(t("This action needs a recent login.")), { reason: "login_too_old" });
  });
}
