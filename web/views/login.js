// The page to log in or to create an account.

import { login, register, registrationMode } from "../api.js";
import { h, icon } from "../ui/dom.js";
import { NAME_RULES, userIn } from "../ui/names.js";

const WORDS = {
  login: {
    title: "Welcome back", lead: "Log in to continue your conversations.",
    button: "Log in", autocomplete: "current-password",
  },
  register: {
    title: "Create your account",
    lead: "Choose the name by which others find you.",
    button: "Create account", autocomplete: "new-password",
  },
};

/** The text above the form, by who may register. */
const REGISTRATION = {
  open: "",
  invite: "You need an invitation from whoever runs this server.",
  closed: "Nobody can register here. Ask whoever runs this server for an "
    + "account.",
};

/** The invitation in a link, or a bare one; "" if the text is neither. */
export function invitationOf(text) {
  const [, token] = /(?:#invitation=|^)([\w.-]+)$/.exec(text.trim()) ?? [];
  return token ?? "";
}

/** Which names the form takes. People choose a new name from fewer characters,
 * so that nobody can look like someone else. */
const ANY_ID = { pattern: "[A-Za-z0-9._@\\|+=~\\-]+", title: NAME_RULES };
const NEW_NAME = {
  pattern: "[a-z0-9][a-z0-9_.\\-]*",
  title: "Small letters, digits, dots, dashes and underscores",
};

/** Converts the wide letters of Japanese keyboards, "ａｎｎａ", to plain ones. A
 * new name also gets small letters. */
function tidyName(input, isNew) {
  const plain = input.value.normalize("NFKC").trim();
  const tidy = isNew ? plain.toLowerCase() : plain;
  if (tidy !== input.value)
    input.value = tidy;
}

/** `Bob` and `bob` can be two people, so the name counts as it was typed. If
 * that fails, the capitals may have come from the keyboard. */
async function logInAs(name, password) {
  try {
    return await login(name, password);
  } catch (error) {
    if (error.code !== "bad_credentials" || name === name.toLowerCase())
      throw error;
    return login(name.toLowerCase(), password);
  }
}

function field(label, input, hint) {
  const note = hint && h("span", { class: "hint", id: `${input.id}-hint` },
                         hint);
  if (hint)
    input.setAttribute("aria-describedby", note.id);
  return h("div", { class: "field" },
           h("label", { for: input.id }, label), input, note);
}

function passwordField(input) {
  const reveal = h("button", {
    type: "button", class: "reveal", "aria-label": "Show password",
    "aria-pressed": "false",
    onClick: () => {
      const shown = input.type === "text";
      input.type = shown ? "password" : "text";
      reveal.setAttribute("aria-pressed", String(!shown));
    },
  }, icon("eye"));
  return h("div", { class: "with-button" }, input, reveal);
}

/** `onSession(session)`: the user has logged in. `notice`: a text to show
 * first. `user`: the name to fill in. `invitation`: one to register with. */
export function loginView({ onSession, notice = "", user: known = "",
                            invitation = "" }) {
  let mode = "login";
  let registration = "open";
  const user = h("input", {
    id: "user", name: "user", autocomplete: "username", required: true,
    maxlength: 64, spellcheck: "false", autocapitalize: "none",
    onInput: event => event.isComposing || tidyName(user, isNewName()),
    onChange: () => tidyName(user, isNewName()),
    ".value": userIn(invitation) || known,
  });
  const invited = h("input", {
    id: "invitation", autocomplete: "off", spellcheck: "false",
    autocapitalize: "none", ".value": invitation,
    onInput: () => {
      user.value = userIn(invitationOf(invited.value)) || user.value;
      setNameRule();
    },
  });
  const invitationRow = field("Invitation", invited);
  const password = h("input", {
    id: "password", name: "password", type: "password", required: true,
    maxlength: 256,
  });
  const passwordRow = h("div", { class: "field" },
                        h("label", { for: "password" }, "Password"),
                        passwordField(password));
  const hint = h("span", { class: "hint" }, "At least 8 characters.");
  passwordRow.append(hint);
  const title = h("h1");
  const lead = h("p", { class: "lead" });
  const problem = h("p", { class: "problem", role: "alert" }, notice);
  const submit = h("button", { type: "submit", class: "primary" });
  const form = h("form", { class: "card-form", onSubmit: onSubmit },
                 field("Name", user), passwordRow, invitationRow, problem,
                 submit);
  const tabs = ["login", "register"].map(name => h("button", {
    type: "button", role: "tab", "data-mode": name,
    onClick: () => setMode(name),
  }, name === "login" ? "Log in" : "Register"));

  /** An invitation may be for any id, and brings its own. */
  function isNewName() {
    return mode === "register" && !invitationOf(invited.value);
  }

  function setNameRule() {
    Object.assign(user, isNewName() ? NEW_NAME : ANY_ID);
    tidyName(user, isNewName());
  }

  function setMode(next) {
    mode = next;
    setNameRule();
    const words = WORDS[mode];
    const registers = mode === "register";
    const isClosed = registers && registration === "closed";
    title.textContent = isClosed ? "No new accounts" : words.title;
    lead.textContent = registers && REGISTRATION[registration] || words.lead;
    form.hidden = isClosed;
    invitationRow.hidden = !registers || registration !== "invite";
    invited.required = !invitationRow.hidden;
    submit.textContent = words.button;
    password.autocomplete = words.autocomplete;
    password.minLength = registers ? 8 : 1;
    hint.hidden = mode === "login";
    problem.textContent = next === "login" ? notice : "";
    for (const tab of tabs)
      tab.setAttribute("aria-selected", String(tab.dataset.mode === mode));
  }

  async function onSubmit(event) {
    event.preventDefault();
    submit.disabled = true;
    problem.textContent = "";
    try {
      if (mode === "register") {
        await register(user.value, password.value,
                       invitationOf(invited.value));
        setMode("login"); // from here on, only the login can fail
      }
      onSession(await logInAs(user.value, password.value));
    } catch (error) {
      problem.textContent = error.message;
    } finally {
      submit.disabled = false;
    }
  }

  setMode(invitation ? "register" : mode);
  registrationMode().then(answer => {
    registration = answer;
    const { textContent } = problem; // setMode clears it
    setMode(mode);
    problem.textContent = textContent;
  });
  return h("main", { class: "login" },
           h("section", { class: "login-card" },
             h("div", { class: "brand" },
               h("img", { src: "favicon.svg", alt: "", width: 44,
                          height: 44 }),
               h("span", {}, "Caucus")),
             title, lead,
             h("div", { class: "segments", role: "tablist" }, tabs), form),
           h("p", { class: "login-foot" },
             "A message marked as sent is safely on disk."));
}
