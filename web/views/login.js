// The page to log in or to create an account.

import { loginForm, registerForm } from "../entry/account_forms.js";
import { heading, serverCard } from "../entry/card.js";
import { inviteHeading } from "../entry/link_screens.js";
import { goToProvider } from "../entry/sso.js";
import { t } from "../i18n/i18n.js";
import { actionForm } from "../ui/dialog.js";
import { h } from "../ui/dom.js";

const welcomeTexts = () => [t("Welcome back"), t("Log in to continue your conversations.")];
const activationTexts = () => [t("Activate your account"), t("Choose a password to continue.")];
const setupHint = () =>
  t(
    "Is this your new server? Open the setup link that it " +
      "printed when it started, or run “caucus admin setup-link”.",
  );
/** The heading of the Register tab for each registration mode. */
const registrationTexts = () => ({
  open: [t("Create your account"), t("Others find you by your name.")],
  invite: [t("Create your account"), t("You need an activation link from the server operator.")],
  closed: [t("Registration is closed"), t("Ask the server operator for an account.")],
});

/** Each tab is {label, head, form}. */
function plainTabs({ server: { registration, oidc, email }, activation, ...options }) {
  const isClosed = registration === "closed";
  const login = {
    label: t("Log in"),
    head: heading(...welcomeTexts()),
    form: loginForm({ ...options, button: t("Log in"), hasEmail: email }),
  };
  if (isClosed && oidc) return [login];
  return [
    login,
    {
      label: t("Register"),
      head: heading(...(activation && !isClosed ? activationTexts() : registrationTexts()[registration])),
      form: isClosed
        ? ""
        : registerForm({
            ...options,
            button: t("Create account"),
            activation: activation || (registration === "invite" ? "" : undefined),
          }),
    },
  ];
}

function inviteTabs({ server, invite, onSession }) {
  const head = inviteHeading(
    invite,
    !invite.may_register && !server.oidc
      ? t("This link is for people who have an account here.")
      : invite.guest
        ? t("A new account is a guest account.")
        : "",
  );
  const login = {
    label: t("Log in"),
    head,
    form: loginForm({
      onSession,
      hasEmail: server.email,
      button: invite.isForGroup ? t("Log in and join") : t("Log in"),
    }),
  };
  return !invite.may_register
    ? [login]
    : [
        login,
        {
          label: t("Register"),
          head,
          form: registerForm({
            onSession,
            button: invite.isForGroup ? t("Create account and join") : t("Create account"),
            link: { invite: invite.code },
          }),
        },
      ];
}

function ssoButton({ label }, notice) {
  return [
    actionForm({
      button: t("Continue with {name}", { name: label }),
      style: "secondary",
      action: () => goToProvider(),
      notice,
    }),
    h("p", { class: "login-or" }, t("or")),
  ];
}

/**
 * `server` is {registration, setup, oidc}. `onSession(session, conv)` is called after login. Optional: `user` pre-fills
 * the username, `notice` and `ssoProblem` are initial messages, and `invite` or `activation` come from a link.
 */
export function loginView(options) {
  const { server, invite, activation, ssoProblem } = options;
  const tabs = invite ? inviteTabs(options) : plainTabs(options);
  const head = h("div");
  const panel = h("div");
  const buttons = tabs.map(tab =>
    h(
      "button",
      {
        type: "button",
        role: "tab",
        onClick: () => select(tab),
      },
      tab.label,
    ),
  );

  function select(tab) {
    head.replaceChildren(...tab.head);
    panel.replaceChildren(tab.form);
    for (const [index, button] of buttons.entries()) button.setAttribute("aria-selected", String(tabs[index] === tab));
  }

  select(tabs.at(invite || activation ? -1 : 0));
  return serverCard(
    server,
    head,
    server.oidc && ssoButton(server.oidc, ssoProblem),
    tabs.length > 1 && h("div", { class: "segments", role: "tablist" }, buttons),
    panel,
    server.setup && !server.oidc && !invite && !activation && h("p", { class: "hint setup-hint" }, setupHint()),
  );
}
