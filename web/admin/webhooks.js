// The tab with the webhooks, for operators.

import { t } from "../i18n/i18n.js";
import { ask } from "../ui/ask.js";
import { actionForm, field, textButton } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { shortTimeOf } from "../ui/format.js";
import { PagedList, recordText } from "../ui/paged_list.js";
import { nameInput, showSecret } from "./secret.js";

async function removeWebhook({ name, check }, operate, list) {
  const text = check
    ? t("Conversations that use this check will refuse all messages.")
    : t("Its address gets no more events.");
  if (!(await ask({ title: t("Remove the webhook “{name}”?", { name }), button: t("Remove"), text }))) return;
  const { webhooks } = await operate("DELETE", `webhooks/${name}`);
  list.update(() => webhooks);
}

function rowOf(hook, operate, list) {
  const { name, url, types, conversations, check, caught_up, error } = hook;
  const text = recordText(
    name,
    url,
    check ? t("checks messages") : types.join(", ") || t("all events"),
    conversations.length > 0 && t("only some conversations"),
    caught_up > 0 && t("sent up to {time}", { time: shortTimeOf(caught_up) }),
  );
  return h(
    "li",
    {},
    text,
    textButton(t("Remove"), () => list.attempt(() => removeWebhook(hook, operate, list)), "quiet danger"),
    error && h("p", { class: "problem" }, error),
  );
}

function webhookForm(operate, list) {
  const name = nameInput("archive");
  const url = h("input", { type: "url", required: true, placeholder: "https://" });
  const types = h("input", { placeholder: t("All"), autocapitalize: "none" });
  async function action() {
    // PUT would silently change the other one.
    const known = await operate("GET", "webhooks");
    if (known.webhooks.some(hook => hook.name === name.value))
      throw new Error(t("There is a webhook with this name already."));
    const { webhooks } = await operate("PUT", `webhooks/${name.value}`, {
      url: url.value,
      types: types.value.split(/[\s,]+/).filter(Boolean),
    });
    form.reset();
    list.update(() => webhooks);
    const made = webhooks.find(hook => hook.secret);
    if (made) showSecret(t("The webhook “{name}”", { name: made.name }), made.secret);
  }
  const form = actionForm(
    { button: t("Add webhook"), action },
    h("div", { class: "field-row" }, field(t("Address"), url), field(t("Name"), name), field(t("Events"), types)),
  );
  return form;
}

export function webhooksTab({ operate }) {
  const list = new PagedList({
    label: t("Webhooks"),
    empty: t("No webhooks yet."),
    rowOf: hook => rowOf(hook, operate, list),
    load: async () => ({ items: (await operate("GET", "webhooks")).webhooks }),
  });
  list.reload();
  return h(
    "div",
    { class: "stacked" },
    h(
      "p",
      { class: "hint" },
      t(
        "A webhook sends the events of all conversations to " +
          "a program. To get only some kinds, list them: message, user.changed.",
      ),
    ),
    webhookForm(operate, list),
    list.element,
  );
}
