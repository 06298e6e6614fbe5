// The page to log in or to create an account.

import { loginForm, registerForm } from "../entry/account_forms.js";
import { heading, serverCard } from "../entry/card.js";
import { inviteHeading } from "../entry/link_cards.js";
import { goToProvider } from "../entry/sign_on.js";
import { actionForm } from "../ui/dialog.js";
import { h } from "../ui/dom.js";

const WELCOME = ["Welcome back", "Log in to continue your conversations."];
const SETUP_HINT = "Is this your new server? Open the setup link that it "
  + "printed when it started, or run “caucus admin setup-link”.";
/** The heading of the other tab, by who may register. */
const REGISTRATION = {
  open: ["Create your account", "Others find you by your name."],
  invite: ["Create your account",
           "You need an activation link from whoever runs this server."],
  closed: ["No new accounts", "Nobody can register here. Ask whoever runs this "
    + "server for an account."],
};

/** Each tab is {label, head, form}. */
function plainTabs({ server: { registration, oidc }, activation, ...options }) {
  const isClosed = registration === "closed";
  const login = { label: "Log in", head: heading(...WELCOME),
                  form: loginForm({ ...options, button: "Log in" }) };
  if (isClosed && oidc)
    return [login];
  return [login, {
    label: "Register", head: heading(...REGISTRATION[registration]),
    form: isClosed ? "" : registerForm({
      ...options, button: "Create account",
      activation: activation || (registration === "invite" ? "" : undefined) }),
  }];
}

function inviteTabs({ server, invite, onSession }) {
  const head = inviteHeading(invite, invite.may_register || server.oidc ? ""
    : "This link is for people who have an account here.");
  const joins = invite.isForGroup ? " and join" : "";
  const login = { label: "Log in", head,
                  form: loginForm({ onSession, button: `Log in${joins}` }) };
  return !invite.may_register ? [login] : [login, {
    label: "Register", head,
    form: registerForm({ onSession, button: `Create account${joins}`,
                         link: { invite: invite.code } }),
  }];
}

function signOnButton({ label }, notice) {
  return [actionForm({ button: `Continue with ${label}`, style: "secondary",
                       action: goToProvider, notice }),
          h("p", { class: "login-or" }, "or")];
}

/** `server`: {registration, setup, oidc}. `onSession(session, conv)`: the user has
 * logged in. Optional: `user`, the username to fill in; `notice` and
 * `signOnProblem`, texts to show first; `invite` or `activation` from a link. */
export function loginView(options) {
  const { server, invite, activation, signOnProblem } = options;
  const tabs = invite ? inviteTabs(options) : plainTabs(options);
  const head = h("div");
  const panel = h("div");
  const buttons = tabs.map(tab => h("button", {
    type: "button", role: "tab", onClick: () => select(tab) }, tab.label));

  function select(tab) {
    head.replaceChildren(...tab.head);
    panel.replaceChildren(tab.form);
    for (const [index, button] of buttons.entries())
      button.setAttribute("aria-selected", String(tabs[index] === tab));
  }

  select(tabs.at(invite || activation ? -1 : 0));
  return serverCard(
    server, head, server.oidc && signOnButton(server.oidc, signOnProblem),
    tabs.length > 1 && h("div", { class: "segments", role: "tablist" }, buttons),
    panel, server.setup && !server.oidc && !invite && !activation
      && h("p", { class: "hint setup-hint" }, SETUP_HINT));
}
