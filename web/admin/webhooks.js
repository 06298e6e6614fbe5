// The Webhooks tab, for operators.

import { t } from "../i18n/i18n.js";
import { ask } from "../ui/ask.js";
import { actionForm, field, textButton } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { shortTimeOf } from "../ui/format.js";
import { PagedList, recordText } from "../ui/paged_list.js";
import { nameInput, showSecret } from "./secret.js";

async function removeWebhook({ name, check }, operate, list) {
  const text = check
    ? t("Conversations that use this moderation webhook will reject all messages.")
    : t("Events will no longer be sent to its URL.");
  if (!(await ask({ title: t("Remove the webhook “{name}”?", { name }), button: t("Remove"), text }))) return;
  const { webhooks } = await operate("DELETE", `webhooks/${name}`);
  list.update(() => webhooks);
}

function rowOf(hook, operate, list) {
  const { name, url, types, conversations, check, caught_up, error } = hook;
  const text = recordText(
    name,
    url,
    check ? t("moderates messages") : types.join(", ") || t("all events"),
    conversations.length > 0 && t("selected conversations"),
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
    // Check for a duplicate name first, because PUT would silently overwrite the existing webhook.
    const known = await operate("GET", "webhooks");
    if (known.webhooks.some(hook => hook.name === name.value))
      throw new Error(t("A webhook with this name already exists."));
    const { webhooks } = await operate("PUT", `webhooks/${name.value}`, {
      url: url.value,
      types: types.value.split(/[\s,]+/).filter(Boolean),
    });
    form.reset();
    list.update(() => webhooks);
    const made = webhooks.find(hook => hook.secret);
    if (made) showSecret(t("Webhook “{name}”", { name: made.name }), made.secret);
  }
  const form = actionForm(
    { button: t("Add webhook"), action },
    h("div", { class: "field-row" }, field(t("URL"), url), field(t("Name"), name), field(t("Events"), types)),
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
        "A webhook sends events from all conversations to your backend. To filter by event type, list " +
          "the types, for example: message, user.changed.",
      ),
    ),
    webhookForm(operate, list),
    list.element,
  );
}
