// The password login form and the registration form.

import { login, register } from "../api.js";
import { explainErrors } from "../i18n/errors.js";
import { t } from "../i18n/i18n.js";
import { actionForm, field, problemLine, textButton } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { passwordField } from "./card.js";
import { nameRules, userIn } from "../ui/names.js";
import { activationOf, mailedAddressIn, suggestUsername, usernamesFor } from "./links.js";

/** Username validation. Self-chosen usernames allow fewer characters, to prevent look-alike impersonation. */
const anyId = () => ({ pattern: "[A-Za-z0-9._@\\|+=~\\-]+", title: nameRules() });
const newId = () => ({
  pattern: "[a-z0-9][a-z0-9_.\\-]*",
  title: t("Lower-case letters, digits, dots, dashes and underscores"),
});

/** Normalises full-width letters from Japanese keyboards ("ａｎｎａ"), and lower-cases a new username. */
function tidy(input) {
  const plain = input.value.normalize("NFKC").trim();
  const value = input.pattern === newId().pattern ? plain.toLowerCase() : plain;
  if (value !== input.value) input.value = value;
}

function usernameInput(attributes) {
  return h("input", {
    id: "user",
    name: "user",
    autocomplete: "username",
    required: true,
    maxlength: 64,
    spellcheck: "false",
    autocapitalize: "none",
    ...attributes,
  });
}

/** The display name input. It auto-fills the username until the user edits that field. */
function nameInput(user) {
  let suggested = "";
  return h("input", {
    id: "name",
    name: "name",
    autocomplete: "name",
    maxlength: 64,
    dir: "auto",
    onInput: ({ target }) => {
      if (user.value === suggested || user.value === "") user.value = suggested = suggestUsername(target.value);
    },
  });
}

async function logInAs(typed, password) {
  const [name, lowerCase] = usernamesFor(typed);
  try {
    return await login(name, password);
  } catch (error) {
    if (error.code !== "bad_credentials" || !lowerCase) throw error;
    return login(lowerCase, password);
  }
}

function resetRequest(user) {
  const status = h("p", { role: "status" });
  const problem = problemLine();
  async function send() {
    status.textContent = "";
    if (user.reportValidity()) status.textContent = await (await import("../email/api.js")).requestReset(user.value);
  }
  return [textButton(t("Email me a reset link"), () => problem.attempt(send), "secondary"), status, problem.element];
}

/** `user` pre-fills the username. `notice` is a message to show initially. */
export function loginForm({ onSession, button, user: known, notice, hasEmail }) {
  const user = usernameInput({ ".value": known ?? "" });
  const password = passwordField(t("Password"), { isNew: false });
  const action = async () => onSession(await logInAs(user.value, password.input.value));
  const form = actionForm({ button, action, notice }, field(t("Username"), user), password.element);
  form.append(
    h(
      "details",
      { class: "forgotten" },
      h("summary", {}, t("Forgot your password?")),
      hasEmail && resetRequest(user),
      h(
        "p",
        {},
        hasEmail
          ? t("Or ask an admin of this server for a reset link.")
          : t("Ask an admin of this server for a reset link. It lets you choose a new password."),
      ),
    ),
  );
  return form;
}

/** An imported user must claim their account. Another username would give them an empty one. */
function explainTakenName(error, isActivation) {
  if (error.code !== "user_exists") return error;
  if (isActivation) error.message = t("This account is already active, or is disabled. Try to log in.");
  else
    error.message += ` ${t("If your team moved here from another chat, this may be your account: open the activation link in your email, or ask an admin for one.")}`;
  return error;
}

/**
 * `link` is {setup: code} or {invite: code}. `activation` is the token of an activation link, or "" to ask for
 * one. On success, calls `onSession(session, conv)`, where `conv` is the group that the user joined, if any.
 */
export function registerForm({ onSession, button, link = {}, activation }, ...moreFields) {
  const user = usernameInput({
    onInput: event => event.isComposing || tidy(event.target),
    onChange: event => tidy(event.target),
  });
  const name = nameInput(user);
  const password = passwordField(t("Password"), { isNew: true });
  const invited = h("input", {
    id: "activation",
    autocomplete: "off",
    spellcheck: "false",
    required: true,
    autocapitalize: "none",
    ".value": activation,
    onInput: followActivation,
  });
  const mailed = mailedAddressIn(location.hash);
  // An invite link can be forwarded, so the user must type their address. An activation link is for one account.
  const address = h("input", {
    type: "email",
    autocomplete: "email",
    dir: "ltr",
    ...(!link.invite && { readonly: true, value: mailed?.address }),
  });
  const isFromLink = Boolean(userIn(activation ?? ""));
  let account = null;

  /**
   * An activation link is issued for one account, so it determines the username, which may be any valid id. The account
   * may already have a display name.
   */
  function followActivation() {
    const id = userIn(activationOf(invited.value));
    Object.assign(user, id ? { ...anyId(), value: id } : newId());
    name.required = !id;
    const [hash] = /#i=\S+/.exec(invited.value) ?? [];
    if (hash)
      // Also accept a pasted invite link, because an installed PWA has no address bar.
      location.hash = hash;
  }

  async function action() {
    const email = address.value ? await import("../email/api.js") : null;
    if (account?.user !== user.value)
      // Registration is skipped on a retry if it had already succeeded and only the login failed.
      account = await register({
        user: user.value,
        password: password.input.value,
        ...link,
        name: name.value.trim(),
        activation: activationOf(invited.value),
      })
        .catch(explainErrors({ bad_request: t("Choose a password that is harder to guess, or another name.") }))
        .catch(error => {
          throw link.setup ? error : explainTakenName(error, activationOf(invited.value));
        });
    const session = await login(user.value, password.input.value);
    await email?.storeAddressOrExplain(address.value.trim(), mailed, session);
    await onSession(session, account.conv);
  }

  followActivation();
  return actionForm(
    { button, action },
    activation !== undefined &&
      !isFromLink &&
      field(t("Activation link"), invited, t("Paste the link that you were sent.")),
    field(t("Your name"), name, isFromLink && t("Leave it empty to keep the account's name.")),
    field(t("Username"), user, t("Used to log in. It cannot be changed.")),
    mailed &&
      field(
        link.invite ? t("Email address (optional)") : t("Email address"),
        address,
        t("This address can reset your password. Continue only if it is yours."),
      ),
    password.element,
    ...moreFields,
  );
}
