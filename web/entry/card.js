// Components shared by the login, registration and invite screens.

import { t } from "../i18n/i18n.js";
import { actionForm, field } from "../ui/dialog.js";
import { h, icon } from "../ui/dom.js";
import { logo, nameApp, serverName } from "../ui/logo.js";

export function card(...children) {
  return serverCard(null, ...children);
}

/** A card with the server's name as its header. */
export function serverCard(server, ...children) {
  if (server) nameApp(server);
  return h(
    "main",
    { class: "login" },
    h(
      "section",
      { class: "login-card" },
      h("div", { class: "brand" }, logo(44), h("bdi", {}, serverName(server))),
      ...children,
    ),
    h("p", { class: "login-foot" }, t("A message marked as sent is safely on disk.")),
  );
}

export function heading(title, lead) {
  return [h("h1", {}, title), h("p", { class: "lead" }, lead)];
}

/** A card with a message and one button, for example to explain why a link does not work. */
export function messageCard(title, text, action, button = t("Continue")) {
  return card(heading(title, text), actionForm({ button, action }));
}

/** Returns {input, element}. */
export function passwordField(label, { isNew }) {
  const input = h("input", {
    id: "password",
    name: "password",
    type: "password",
    required: true,
    minlength: isNew && 8,
    maxlength: 256,
    autocomplete: isNew ? "new-password" : "current-password",
  });
  const reveal = h(
    "button",
    {
      type: "button",
      class: "reveal",
      "aria-label": t("Show password"),
      "aria-pressed": "false",
      onClick: () => {
        const shown = input.type === "text";
        input.type = shown ? "password" : "text";
        reveal.setAttribute("aria-pressed", String(!shown));
      },
    },
    icon("eye"),
  );
  return {
    input,
    element: field(
      label,
      input,
      isNew ? t("At least 8 characters.") : "",
      h("div", { class: "with-button" }, input, reveal),
    ),
  };
}
