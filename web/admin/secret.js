// UI shared by API keys and webhooks: the name input, and the dialog that shows a new secret once.

import { t } from "../i18n/i18n.js";
import { copyButton } from "../invites/link_box.js";
import { field, showDialog } from "../ui/dialog.js";
import { h } from "../ui/dom.js";

export function showSecret(title, value, ...notes) {
  const input = h("input", { readonly: true, value, class: "secret", onFocus: () => input.select() });
  showDialog(
    title,
    h(
      "div",
      { class: "card-form" },
      ...notes,
      field(t("Secret"), input, t("Copy this secret now. It will not be shown again.")),
      copyButton(t("Copy"), input),
    ),
  );
}

export function nameInput(placeholder) {
  return h("input", {
    required: true,
    placeholder,
    maxlength: 64,
    autocomplete: "off",
    autocapitalize: "none",
    pattern: "[a-z0-9][a-z0-9_.\\-]*",
    title: t("Lower-case letters, digits and _ . -"),
  });
}
