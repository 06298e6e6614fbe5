// The account deletion dialog, used both by users for their own account and by admins.

import { t } from "../i18n/i18n.js";
import { actionForm, field, showDialog } from "../ui/dialog.js";
import { h } from "../ui/dom.js";

function option(value, title, text) {
  return h(
    "label",
    {},
    h("input", { type: "radio", name: "messages", value, required: true }),
    h("span", {}, h("strong", {}, title), h("span", { class: "hint" }, text)),
  );
}

/** `remove({messages})` performs the deletion or throws. `proof` is an optional extra field, such as a password. */
export function showRemoval({ title, button, user, remove, proof }) {
  const typed = h("input", { required: true, autocomplete: "off", autocapitalize: "none", spellcheck: "false" });
  async function action() {
    if (![user, `@${user}`].includes(typed.value.trim())) throw new Error(t("Type {name} to confirm.", { name: user }));
    await remove({ messages: form.elements.messages.value });
    dialog.close();
  }
  const form = actionForm(
    { button, action, style: "primary danger" },
    h("p", {}, t("This cannot be undone. Nobody can use {username} again.", { username: `@${user}` })),
    h(
      "fieldset",
      { class: "removal-ways" },
      h("legend", { class: "visually-hidden" }, t("Messages")),
      option("keep", t("Keep the messages"), t("Others see them under “Former member”.")),
      option(
        "erase",
        t("Erase the messages"),
        t(
          "The messages are deleted from every conversation, with their files and reactions. Admins may " +
            "keep reported messages.",
        ),
      ),
    ),
    field(t("Type {name} to confirm", { name: user }), typed),
    proof,
  );
  const dialog = showDialog(title, form);
}

/** Deleting one's own account requires a recent login, so users with a password re-authenticate first. */
export function showOwnRemoval({ client, me }, session, onRemoved) {
  const { hasPassword } = session;
  const password = h("input", { type: "password", required: true, autocomplete: "current-password" });
  async function remove(options) {
    if (hasPassword) await session.reauthenticate(password.value);
    await client.removeAccount(options);
    onRemoved();
  }
  const proof = hasPassword && field(t("Your password"), password);
  showRemoval({ title: t("Delete your account?"), button: t("Delete account"), user: me, remove, proof });
}
