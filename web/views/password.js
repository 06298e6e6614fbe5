// The dialog to change the password.

import { t } from "../i18n/i18n.js";
import { actionForm, field, showDialog } from "../ui/dialog.js";
import { h } from "../ui/dom.js";

function passwordInput(autocomplete, attributes) {
  return h("input", { type: "password", autocomplete, required: true, maxlength: 256, ...attributes });
}

/** `change(password, new_password)` throws if the server rejects the change. */
export function showPasswordDialog(user, change) {
  const current = passwordInput("current-password", { autofocus: true });
  const wanted = passwordInput("new-password", { minlength: 8 });
  async function action() {
    await change(current.value, wanted.value);
    dialog.close();
  }
  const dialog = showDialog(
    t("Change password"),
    actionForm(
      { button: t("Change password"), action },
      // Tells password managers whose password this is.
      h("input", { type: "text", name: "user", value: user, hidden: true, autocomplete: "username", readonly: true }),
      field(t("Current password"), current),
      field(t("New password"), wanted, t("At least 8 characters. Your other devices have to log in again.")),
    ),
  );
}
