// The page to log in or to create an account.

import { login, register, registration_mode } from "../api.js";
import { h, icon } from "../ui/dom.js";
import { NAME_RULES, user_in } from "../ui/names.js";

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
export function invitation_of(text) {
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
function tidy_name(input, is_new) {
  const plain = input.value.normalize("NFKC").trim();
  const tidy = is_new ? plain.toLowerCase() : plain;
  if (tidy !== input.value)
    input.value = tidy;
}

/** `Bob` and `bob` can be two people, so the name counts as it was typed. If
 * that fails, the capitals may have come from the keyboard. */
async function log_in_as(name, password) {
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

function password_field(input) {
  const reveal = h("button", {
    type: "button", class: "reveal", "aria-label": "Show password",
    "aria-pressed": "false",
    on_click: () => {
      const shown = input.type === "text";
      input.type = shown ? "password" : "text";
      reveal.setAttribute("aria-pressed", String(!shown));
    },
  }, icon("eye"));
  return h("div", { class: "with-button" }, input, reveal);
}

/** `on_session(session)`: the user has logged in. `notice`: a text to show
 * first. `user`: the name to fill in. `invitation`: one to register with. */
export function login_view({ on_session, notice = "", user: known = "",
                             invitation = "" }) {
  let mode = "login";
  let registration = "open";
  const user = h("input", {
    id: "user", name: "user", autocomplete: "username", required: true,
    maxlength: 64, spellcheck: "false", autocapitalize: "none",
    on_input: event => event.isComposing || tidy_name(user, is_new_name()),
    on_change: () => tidy_name(user, is_new_name()),
    ".value": user_in(invitation) || known,
  });
  const invited = h("input", {
    id: "invitation", autocomplete: "off", spellcheck: "false",
    autocapitalize: "none", ".value": invitation,
    on_input: () => {
      user.value = user_in(invitation_of(invited.value)) || user.value;
      set_name_rule();
    },
  });
  const invitation_row = field("Invitation", invited);
  const password = h("input", {
    id: "password", name: "password", type: "password", required: true,
    maxlength: 256,
  });
  const password_row = h("div", { class: "field" },
                         h("label", { for: "password" }, "Password"),
                         password_field(password));
  const hint = h("span", { class: "hint" }, "At least 8 characters.");
  password_row.append(hint);
  const title = h("h1");
  const lead = h("p", { class: "lead" });
  const problem = h("p", { class: "problem", role: "alert" }, notice);
  const submit = h("button", { type: "submit", class: "primary" });
  const form = h("form", { class: "card-form", on_submit: on_submit },
                 field("Name", user), password_row, invitation_row, problem,
                 submit);
  const tabs = ["login", "register"].map(name => h("button", {
    type: "button", role: "tab", "data-mode": name,
    on_click: () => set_mode(name),
  }, name === "login" ? "Log in" : "Register"));

  /** An invitation may be for any id, and brings its own. */
  function is_new_name() {
    return mode === "register" && !invitation_of(invited.value);
  }

  function set_name_rule() {
    Object.assign(user, is_new_name() ? NEW_NAME : ANY_ID);
    tidy_name(user, is_new_name());
  }

  function set_mode(next) {
    mode = next;
    set_name_rule();
    const words = WORDS[mode];
    const registers = mode === "register";
    const is_closed = registers && registration === "closed";
    title.textContent = is_closed ? "No new accounts" : words.title;
    lead.textContent = registers && REGISTRATION[registration] || words.lead;
    form.hidden = is_closed;
    invitation_row.hidden = !registers || registration !== "invite";
    invited.required = !invitation_row.hidden;
    submit.textContent = words.button;
    password.autocomplete = words.autocomplete;
    password.minLength = registers ? 8 : 1;
    hint.hidden = mode === "login";
    problem.textContent = next === "login" ? notice : "";
    for (const tab of tabs)
      tab.setAttribute("aria-selected", String(tab.dataset.mode === mode));
  }

  async function on_submit(event) {
    event.preventDefault();
    submit.disabled = true;
    problem.textContent = "";
    try {
      if (mode === "register") {
        await register(user.value, password.value,
                       invitation_of(invited.value));
        set_mode("login"); // from here on, only the login can fail
      }
      on_session(await log_in_as(user.value, password.value));
    } catch (error) {
      problem.textContent = error.message;
    } finally {
      submit.disabled = false;
    }
  }

  set_mode(invitation ? "register" : mode);
  registration_mode().then(answer => {
    registration = answer;
    const { textContent } = problem; // set_mode clears it
    set_mode(mode);
    problem.textContent = textContent;
  });
  return h("main", { class: "door" },
           h("section", { class: "door-card" },
             h("div", { class: "brand" },
               h("img", { src: "favicon.svg", alt: "", width: 44,
                          height: 44 }),
               h("span", {}, "Caucus")),
             title, lead,
             h("div", { class: "segments", role: "tablist" }, tabs), form),
           h("p", { class: "door-foot" },
             "A message marked as sent is safely on disk."));
}
