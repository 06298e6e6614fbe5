// The tab with the webhooks, for operators.

import { ask } from "../ui/ask.js";
import { actionForm, field, textButton } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { shortTimeOf } from "../ui/format.js";
import { PagedList, recordText } from "../ui/paged_list.js";
import { nameInput, showSecret } from "./secret.js";

async function removeWebhook({ name, check }, operate, list) {
  const text = check ? "Conversations that use this check will refuse all messages."
    : "Its address gets no more events.";
  if (!await ask({ title: `Remove the webhook “${name}”?`, button: "Remove", text }))
    return;
  const { webhooks } = await operate("DELETE", `webhooks/${name}`);
  list.update(() => webhooks);
}

function rowOf(hook, operate, list) {
  const { name, url, types, conversations, check, caught_up, error } = hook;
  const text = recordText(name, url,
    check ? "checks messages" : types.join(", ") || "all events",
    conversations.length > 0 && "only some conversations",
    caught_up > 0 && `sent up to ${shortTimeOf(caught_up)}`);
  return h("li", {}, text,
    textButton("Remove", () => list.attempt(() => removeWebhook(hook, operate, list)),
               "quiet danger"),
    error && h("p", { class: "problem" }, error));
}

function webhookForm(operate, list) {
  const name = nameInput("archive");
  const url = h("input", { type: "url", required: true, placeholder: "https://" });
  const types = h("input", { placeholder: "All", autocapitalize: "none" });
  async function action() {
    // PUT would silently change the other one.
    const known = await operate("GET", "webhooks");
    if (known.webhooks.some(hook => hook.name === name.value))
      throw new Error("There is a webhook with this name already.");
    const { webhooks } = await operate("PUT", `webhooks/${name.value}`,
      { url: url.value, types: types.value.split(/[\s,]+/).filter(Boolean) });
    form.reset();
    list.update(() => webhooks);
    const made = webhooks.find(hook => hook.secret);
    if (made)
      showSecret(`The webhook “${made.name}”`, made.secret);
  }
  const form = actionForm({ button: "Add webhook", action },
    h("div", { class: "field-row" },
      field("Address", url), field("Name", name), field("Events", types)));
  return form;
}

export function webhooksTab({ operate }) {
  const list = new PagedList({
    label: "Webhooks", empty: "No webhooks yet.",
    rowOf: hook => rowOf(hook, operate, list),
    load: async () => ({ items: (await operate("GET", "webhooks")).webhooks }),
  });
  list.reload();
  return h("div", { class: "stacked" },
    h("p", { class: "hint" }, "A webhook sends the events of all conversations to "
      + "a program. To get only some kinds, list them: message, user.changed."),
    webhookForm(operate, list), list.element);
}
