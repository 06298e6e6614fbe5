// The 2FA step of a login: asks for a one-time code, or enrols an authenticator app if the server requires 2FA.

import { enableSecondFactor, secondFactor } from "../client/two_factor.js";
import { t } from "../i18n/i18n.js";
import { nodes } from "../nodes.js";
import { showPrompt } from "../ui/ask.js";
import { h } from "../ui/dom.js";
import { otpField, showEnrollment, showForm, showRecoveryCodes } from "./parts.js";

/** Best effort, because the login has already succeeded. */
async function showCodesLeft({ token }) {
  const state = await secondFactor(nodes, { token }).catch(() => null);
  if (!state) return;
  const text = t("Recovery codes left: {number}", { number: state.recovery_codes_left });
  const dialog = showPrompt(t("Two-factor authentication"), text, h("button", { class: "primary" }, t("OK")));
  await new Promise(resolve => dialog.addEventListener("close", resolve));
}

async function askForCode(repeat) {
  const otp = otpField(t("Code from your authenticator app"), { autofocus: true });
  const session = await showForm(
    t("Enter your code"),
    { button: t("Continue"), action: () => repeat(otp.value()) },
    otp.element,
  );
  const isRecoveryCode = !/^\d{6}$/.test(otp.value().replace(/[\s-]/g, ""));
  if (session && isRecoveryCode) await showCodesLeft(session);
  return session;
}

async function enroll({ user, password }) {
  const response = await showEnrollment(user, fields => enableSecondFactor(nodes, { user, password, ...fields }), {
    lead: t("This server requires two-factor authentication."),
  });
  if (!response) return null;
  const { recovery_codes, ...session } = response;
  await showRecoveryCodes(recovery_codes);
  return session;
}

/** `repeat(otp)` retries the login with a code. Returns the session, or rethrows `rejection` if the user cancels. */
export async function finishLogin(rejection, account, repeat) {
  const session = await (rejection.code === "otp_required" ? askForCode(repeat) : enroll(account));
  if (!session) throw rejection;
  return session;
}
