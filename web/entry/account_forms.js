// The forms to log in with a password, and to create an account.

import { login, register } from "../api.js";
import { t } from "../i18n/i18n.js";
import { actionForm, field } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { passwordField } from "./card.js";
import { isUserId, nameRules, userIn } from "../ui/names.js";
import { activationOf, suggestUsername } from "./links.js";

/** Which usernames a form takes. People choose a new one from fewer characters,
 * so that nobody can look like someone else. */
const anyId = () => ({ pattern: "[A-Za-z0-9._@\\|+=~\\-]+", title: nameRules() });
const newId = () => ({
  pattern: "[a-z0-9][a-z0-9_.\\-]*",
  title: t("Lower-case letters, digits, dots, dashes and underscores"),
});

/** Converts the wide letters of Japanese keyboards, "ａｎｎａ", to plain ones. A
 * new username also gets small letters. */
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

/** Suggests a username, until the person types another one. */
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

/** `Bob` and `bob` can be two people, so the name counts as it was typed. If
 * that fails, the capitals may have come from the keyboard. "Ben Okafor" means
 * the username that the page suggested, which Ben has never typed. */
async function logInAs(typed, password) {
  const plain = typed.normalize("NFKC").trim();
  const name = isUserId(plain) ? plain : suggestUsername(plain) || typed;
  try {
    return await login(name, password);
  } catch (error) {
    if (error.code !== "bad_credentials" || name === name.toLowerCase()) throw error;
    return login(name.toLowerCase(), password);
  }
}

/** `user`: the username to fill in. `notice`: a text to show first. */
export function loginForm({ onSession, button, user: known, notice }) {
  const user = usernameInput({ ".value": known ?? "" });
  const password = passwordField(t("Password"), { isNew: false });
  const action = async () => onSession(await logInAs(user.value, password.input.value));
  const form = actionForm({ button, action, notice }, field(t("Username"), user), password.element);
  form.append(
    h(
      "details",
      { class: "forgotten" },
      h("summary", {}, t("Forgot your password?")),
      h("p", {}, t("Ask an admin of this server for a reset link. It lets you choose a new password.")),
    ),
  );
  return form;
}

/** `link`: {setup} or {invite}, with the code. `activation`: adds a field with
 * this text. Calls `onSession(session, conv)`, with the group that the person
 * has joined. */
export function registerForm({ onSession, button, link = {}, activation }) {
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
  let account = null;

  /** An activation link may be for any id, whose account may have a name already. */
  function followActivation() {
    const id = userIn(activationOf(invited.value));
    Object.assign(user, id ? { ...anyId(), value: id } : newId());
    name.required = !id;
    const [hash] = /#i=\S+/.exec(invited.value) ?? [];
    if (hash)
      // an installed app has no address bar to paste it into
      location.hash = hash;
  }

  async function action() {
    if (account?.user !== user.value)
      // else only the login has failed
      account = await register({
        user: user.value,
        password: password.input.value,
        ...link,
        name: name.value.trim(),
        activation: activationOf(invited.value),
      });
    await onSession(await login(user.value, password.input.value), account.conv);
  }

  followActivation();
  return actionForm(
    { button, action },
    activation !== undefined && field(t("Activation link"), invited, t("Paste the link that you were sent.")),
    field(t("Your name"), name),
    field(t("Username"), user, t("Used to log in. It cannot be changed.")),
    password.element,
  );
}
