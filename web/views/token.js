// The form on the status page that asks for a token.

import { t } from "../i18n/i18n.js";
import { h } from "../ui/dom.js";

/** `onToken(token)` is called when the operator submits a token. */
export function tokenView({ onToken, notice = "" }) {
  const input = h("input", {
    id: "token",
    type: "password",
    required: true,
    maxlength: 4096,
    autocomplete: "off",
    spellcheck: "false",
    // Allows only token characters, so that the value is valid in an HTTP header.
    pattern: "\\s*[A-Za-z0-9_.\\-]+\\s*",
    title: t("The token that caucus admin token prints"),
  });
  const form = h(
    "form",
    {
      class: "card-form",
      onSubmit: event => {
        event.preventDefault();
        onToken(input.value.trim());
      },
    },
    h(
      "div",
      { class: "field" },
      h("label", { for: "token" }, t("Token")),
      input,
      h("span", { class: "hint" }, t("To get one, run: caucus admin token --data DIR")),
    ),
    h("p", { class: "problem", role: "alert" }, notice),
    h("button", { type: "submit", class: "primary" }, t("Show the cluster")),
  );
  return h(
    "main",
    { class: "login" },
    h(
      "section",
      { class: "login-card" },
      h("h1", {}, t("Cluster")),
      h("p", { class: "lead" }, t("For operators of this cluster.")),
      form,
    ),
  );
}
