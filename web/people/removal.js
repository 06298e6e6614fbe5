// The dialog that removes a person: the user, or somebody whom an admin chose.

import { actionForm, field, showDialog } from "../ui/dialog.js";
import { h } from "../ui/dom.js";

function option(value, title, text) {
  return h("label", {},
    h("input", { type: "radio", name: "messages", value, required: true }),
    h("span", {}, h("strong", {}, title), h("span", { class: "hint" }, text)));
}

/** `remove({messages})` throws if the node refuses. */
export function showRemoval({ title, button, user, remove }) {
  const typed = h("input", { required: true, autocomplete: "off",
                             autocapitalize: "none", spellcheck: "false" });
  async function action() {
    if (![user, `@${user}`].includes(typed.value.trim()))
      throw new Error(`Type ${user} to confirm.`);
    await remove({ messages: form.elements.messages.value });
    dialog.close();
  }
  const form = actionForm({ button, action, style: "primary danger" },
    h("p", {}, `This cannot be undone. Nobody can use @${user} again.`),
    h("fieldset", { class: "removal-ways" },
      h("legend", { class: "visually-hidden" }, "Messages"),
      option("keep", "Keep the messages", "Others see them under “Former member”."),
      option("erase", "Erase the messages",
             "They go from every conversation, with files and reactions.")),
    field(`Type ${user} to confirm`, typed));
  const dialog = showDialog(title, form);
}
