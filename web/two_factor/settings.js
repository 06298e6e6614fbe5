// The settings dialog for two-factor authentication (2FA).

import { remember } from "../api.js";
import { disableSecondFactor, enableSecondFactor, renewRecoveryCodes, secondFactor } from "../client/two_factor.js";
import { t } from "../i18n/i18n.js";
import { nodes } from "../nodes.js";
import { field, showDialog, textButton } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { otpField, showEnrollment, showForm, showRecoveryCodes } from "./parts.js";

/** The password and one-time code fields, which every 2FA change requires. Returns {elements, value}. */
function proofFields(user, { hasFactor, autofocus }) {
  const password = h("input", {
    type: "password",
    required: true,
    maxlength: 256,
    autocomplete: "current-password",
    autofocus,
  });
  const otp = hasFactor && otpField(t("Code from your current app"));
  return {
    elements: [field(t("Your password"), password), otp && otp.element],
    value: () => ({ user, password: password.value, ...(otp && { otp: otp.value() }) }),
  };
}

async function setUp({ store, session, onNewToken }, hasFactor) {
  const proof = proofFields(store.me, { hasFactor });
  async function enable(fields) {
    let codes;
    await session.replaceToken(
      enableSecondFactor(nodes, { ...proof.value(), ...fields }).then(({ recovery_codes, ...login }) => {
        codes = recovery_codes;
        return remember(login);
      }),
    );
    onNewToken();
    return codes;
  }
  const codes = await showEnrollment(store.me, enable, {
    replaces: hasFactor,
    proof: [...proof.elements, h("p", { class: "hint" }, t("Your other devices have to log in again."))],
  });
  if (codes) await showRecoveryCodes(codes);
}

function prove(title, button, request, user) {
  const proof = proofFields(user, { hasFactor: true, autofocus: true });
  return showForm(title, { button, action: () => request(nodes, proof.value()) }, ...proof.elements);
}

async function renewCodes({ store }) {
  const response = await prove(t("New recovery codes"), t("Continue"), renewRecoveryCodes, store.me);
  if (response) await showRecoveryCodes(response.recovery_codes);
}

async function turnOff({ store }) {
  if (await prove(t("Turn off two-factor authentication?"), t("Turn off"), disableSecondFactor, store.me))
    store.emit("problem", { text: t("Two-factor authentication is off.") });
}

/** Opens the 2FA settings dialog. `page` is {store, session, onNewToken}. */
export async function showTwoFactor(page) {
  const state = await secondFactor(nodes, { token: page.session.token });
  if (!state.available) throw new Error(t("Two-factor authentication is only available for accounts with a password."));
  if (!state.enabled) return setUp(page, false);
  const choice = (label, run, style) =>
    textButton(
      label,
      () => {
        dialog.close();
        page.store.attempt(() => run(page, true));
      },
      style,
    );
  const dialog = showDialog(
    t("Two-factor authentication"),
    h(
      "div",
      { class: "card-form" },
      h("p", {}, t("Each login needs a code from your authenticator app.")),
      h("p", { class: "hint" }, t("Recovery codes left: {number}", { number: state.recovery_codes_left })),
      choice(t("New recovery codes"), renewCodes),
      choice(t("Use another app"), setUp),
      state.required
        ? h("p", { class: "hint" }, t("This server requires two-factor authentication."))
        : choice(t("Turn off"), turnOff, "quiet danger"),
    ),
  );
}
