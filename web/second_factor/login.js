// The 2FA step of a login: asks for a one-time code, or enrols an authenticator app if the server requires 2FA.

import { enableSecondFactor } from "../client/second_factor.js";
import { t } from "../i18n/i18n.js";
import { nodes } from "../nodes.js";
import { otpField, showEnrollment, showForm, showRecoveryCodes } from "./parts.js";

function askForCode(repeat) {
  const otp = otpField(t("Code from your authenticator app"), { autofocus: true });
  return showForm(t("Enter your code"), { button: t("Continue"), action: () => repeat(otp.value()) }, otp.element);
}

async function enroll({ user, password }) {
  const answer = await showEnrollment(user, fields => enableSecondFactor(nodes, { user, password, ...fields }), {
    lead: t("This server requires two-factor authentication."),
  });
  if (!answer) return null;
  const { recovery_codes, ...session } = answer;
  await showRecoveryCodes(recovery_codes);
  return session;
}

/** `repeat(otp)` retries the login with a code. Returns the session, or rethrows `refusal` if the user cancels. */
export async function finishLogin(refusal, account, repeat) {
  const session = await (refusal.code === "otp_required" ? askForCode(repeat) : enroll(account));
  if (!session) throw refusal;
  return session;
}
