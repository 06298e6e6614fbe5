// The dialog to change the password. Whoever knew the old password may have set the email address, so the dialog shows
// what else gives access to the account, and keeps only what the user confirms.

import { secondFactor } from "../client/two_factor.js";
import { readEmail } from "../email/api.js";
import { explainErrors, weakPasswordText } from "../i18n/errors.js";
import { t } from "../i18n/i18n.js";
import { nodes } from "../nodes.js";
import { otpField } from "../two_factor/parts.js";
import { actionForm, field, showDialog } from "../ui/dialog.js";
import { h } from "../ui/dom.js";

function passwordInput(autocomplete, attributes) {
  return h("input", { type: "password", autocomplete, required: true, maxlength: 256, ...attributes });
}

/** Neither answer is preselected, so that the user cannot keep a thief's address by overlooking it. */
function addressQuestion(address) {
  const answer = (value, title, hint) =>
    h(
      "label",
      {},
      h("input", { type: "radio", name: "keep_email", value, required: true }),
      h("span", {}, h("strong", {}, title), h("span", { class: "hint" }, hint)),
    );
  return h(
    "fieldset",
    { class: "removal-ways" },
    h("legend", {}, t("Is {address} your email address?", { address })),
    answer(address, t("Yes, keep it"), t("A confirmed address can reset your password.")),
    answer("", t("No, remove it"), t("You can add another address in the settings.")),
  );
}

/** `change({password, new_password, keep_email, otp})` throws if the server rejects the change. */
export async function showPasswordDialog(session, change) {
  const [{ email }, factor] = await Promise.all([readEmail(session), secondFactor(nodes, { token: session.token })]);
  const current = passwordInput("current-password", { autofocus: true });
  const wanted = passwordInput("new-password", { minlength: 8 });
  const otp = factor.enabled && otpField(t("Code from your current app"));
  async function action() {
    await change({
      password: current.value,
      new_password: wanted.value,
      ...(email && { keep_email: form.elements.keep_email.value }),
      ...(otp && { otp: otp.value() }),
    }).catch(explainErrors({ bad_request: weakPasswordText() }));
    dialog.close();
  }
  const form = actionForm(
    { button: t("Change password"), action },
    // Tells password managers whose password this is.
    h("input", {
      type: "text",
      name: "user",
      value: session.user,
      hidden: true,
      autocomplete: "username",
      readonly: true,
    }),
    field(t("Current password"), current),
    field(t("New password"), wanted, t("At least 8 characters. Your other devices have to log in again.")),
    email ? addressQuestion(email) : h("p", { class: "hint" }, t("Your account has no email address.")),
    h(
      "p",
      { class: "hint" },
      otp
        ? t("Two-factor authentication is on. Enter a code to confirm that it is yours.")
        : t("Your account does not use two-factor authentication."),
    ),
    otp && otp.element,
  );
  const dialog = showDialog(t("Change password"), form);
}
