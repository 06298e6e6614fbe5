// 2FA forms shared by the login and the settings: code entry, enrolment and recovery codes.

import { startSecondFactor } from "../client/two_factor.js";
import { errorText, reworded } from "../i18n/errors.js";
import { t } from "../i18n/i18n.js";
import { copyButton, qrCode } from "../invites/link_box.js";
import { nodes } from "../nodes.js";
import { actionForm, field, showDialog } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import "./two_factor.css";

function explain(error) {
  if (error.reason === "bad_new_otp") return t("Incorrect code. Check that your phone's clock is correct.");
  return (
    {
      bad_credentials: t("Incorrect password."),
      bad_otp: t("This code is incorrect or was already used. Each code, including a recovery code, works only once."),
      rate_limited: t("Too many attempts. Wait a while, or use a recovery code."),
    }[error.code] ?? errorText(error)
  );
}

/**
 * Builds a one-time code input, as {element, value}. `value()` normalises full-width digits from Japanese keyboards.
 */
function codeField(label, hint, attributes) {
  const input = h("input", {
    class: "secret",
    dir: "ltr",
    required: true,
    maxlength: 64,
    autocomplete: "one-time-code",
    autocapitalize: "none",
    spellcheck: "false",
    ...attributes,
  });
  return { element: field(label, input, hint), value: () => input.value.normalize("NFKC").trim() };
}

export function otpField(label, attributes) {
  return codeField(label, t("You can also use a recovery code."), attributes);
}

/** Shows a form in a dialog. Resolves with the result of `action()`, or with null if the user cancels. */
export function showForm(title, { action, ...options }, ...children) {
  let work = null;
  const dialog = showDialog(
    title,
    actionForm(
      {
        ...options,
        action: async () => {
          work = action();
          await work.catch(error => {
            throw reworded(error, explain(error));
          });
          dialog.close();
        },
      },
      ...children,
    ),
  );
  // Wait for an in-flight request even after closing: it may return recovery codes, which cannot be fetched again.
  return new Promise(resolve => dialog.addEventListener("close", () => resolve(work?.catch(() => null) ?? null)));
}

/**
 * user -> pending TOTP secret. Reused when the dialog reopens, because the authenticator app may already have scanned
 * it.
 */
const unusedSecrets = new Map();

/** Shows the QR code, plus a link and a copy button, because a phone cannot scan its own screen. */
function secretBox({ secret, url }) {
  const copy = copyButton(t("Copy"), { value: secret });
  copy.className = "quiet";
  return h(
    "div",
    { class: "field totp-secret" },
    qrCode(url),
    h("code", { dir: "ltr" }, secret.match(/.{4}/g).join(" ")),
    h("div", {}, h("a", { href: url }, t("Open in an app")), copy),
  );
}

/**
 * Shows the 2FA enrolment form, and resolves like `showForm`. `enable({secret, new_otp})` sends the request. `lead` is
 * introductory text, `proof` lists extra fields, and `replaces` is true if 2FA is already enabled.
 */
export async function showEnrollment(user, enable, { lead, proof = [], replaces }) {
  const start = unusedSecrets.get(user) ?? (await startSecondFactor(nodes, { user }));
  unusedSecrets.set(user, start);
  const code = codeField(replaces ? t("Code from the new app") : t("Verification code"), "", {
    inputmode: "numeric",
  });
  async function action() {
    const response = await enable({ secret: start.secret, new_otp: code.value() });
    unusedSecrets.delete(user);
    return response;
  }
  return showForm(
    replaces ? t("Use another app") : t("Set up two-factor authentication"),
    { button: replaces ? t("Continue") : t("Turn on"), action },
    lead && h("p", {}, lead),
    h("p", {}, t("Scan the QR code with an authenticator app, or type the key below it.")),
    secretBox(start),
    code.element,
    ...proof,
  );
}

/** Resolves when the user closes the dialog. */
export function showRecoveryCodes(codes) {
  const value = codes.join("\n");
  const copy = copyButton(t("Copy"), { value });
  copy.className = "quiet";
  return showForm(
    t("Your recovery codes"),
    { button: t("I have saved them"), action: async () => {} },
    h(
      "p",
      {},
      t("Each code logs you in once without your app. Keep them in a safe place: they will not be shown again."),
    ),
    h("pre", { class: "recovery-codes", dir: "ltr" }, value),
    copy,
  );
}
