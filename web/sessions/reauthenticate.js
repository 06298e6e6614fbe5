// Asks for the password, or for SSO, when an action needs a recent login.

import { goToProvider } from "../entry/sso.js";
import { t } from "../i18n/i18n.js";
import { actionForm, field, showDialog } from "../ui/dialog.js";
import { h } from "../ui/dom.js";

/** Resolves with false if the user cancels. */
function askToReauthenticate(session) {
  const password = h("input", { type: "password", required: true, autofocus: true, autocomplete: "current-password" });
  async function confirm() {
    await session.reauthenticate(password.value);
    dialog.close("confirmed");
  }
  const dialog = showDialog(
    t("Confirm your identity"),
    actionForm(
      { button: t("Continue"), action: session.hasPassword ? confirm : goToProvider },
      h("p", {}, t("This action needs a recent login.")),
      session.hasPassword
        ? field(t("Your password"), password)
        : h("p", {}, t("Log in again with single sign-on, then repeat the action.")),
    ),
  );
  return new Promise(resolve => dialog.addEventListener("close", () => resolve(dialog.returnValue === "confirmed")));
}

/** Wraps `send` to re-authenticate and retry when the server requires a more recent login. */
export function withReauthentication(session, send) {
  return (...request) =>
    send(...request).catch(async error => {
      if (error.reason !== "login_too_old" || !(await askToReauthenticate(session))) throw error;
      return send(...request);
    });
}

/** Returns the row that `load` finds, with its secret `field`. The server withholds secrets from admins with an old login. */
export function loadSecret(store, field, load) {
  return store.withRecentLogin(async () => {
    const row = await load();
    if (!row || row[field]) return row;
    throw Object.assign(new Error(t("This action needs a recent login.")), { reason: "login_too_old" });
  });
}
