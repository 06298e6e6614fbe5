// The dialog for creating, listing and revoking a group's incoming webhooks.

import { BASE } from "../base_url.js";
import { t } from "../i18n/i18n.js";
import { copyButton } from "../invites/link_box.js";
import { loadSecret } from "../sessions/reauthenticate.js";
import { ask } from "../ui/ask.js";
import { actionForm, field, showDialog, textButton } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { nameOf, shortTimeOf } from "../ui/format.js";
import { PagedList, recordText } from "../ui/paged_list.js";

function showAddress({ name, path }) {
  const input = h("input", { readonly: true, value: BASE + path, class: "secret", onFocus: () => input.select() });
  showDialog(
    t("Incoming webhook “{name}”", { name }),
    h(
      "div",
      { class: "card-form" },
      field(
        t("URL"),
        input,
        t(
          "Use this URL wherever a tool asks for a Slack webhook URL. Keep it secret: anyone who has it " +
            "can post here.",
        ),
      ),
      copyButton(t("Copy URL"), input),
    ),
  );
}

function rowOf(hook, { profiles, me, client }, { onShow, onAdopt, onRevoke }) {
  const { name, creator, created, active, groupName, refused, refusal } = hook;
  return h(
    "li",
    {},
    recordText(
      name,
      groupName,
      shortTimeOf(created),
      creator !== me && t("by {name}", { name: profiles.nameOf(creator) }),
      !active && t("disabled: its creator no longer has permission"),
      active && refused && t("rejected a message ({time}): {reason}", { time: shortTimeOf(refused), reason: refusal }),
    ),
    h(
      "span",
      { class: "record-actions" },
      active && creator === me && textButton(t("Show"), onShow),
      !active && client.knows("hook.adopt") && textButton(t("Adopt"), onAdopt),
      textButton(t("Revoke"), onRevoke, "quiet danger"),
    ),
  );
}

async function loadHooks({ client }, conv) {
  const { hooks } = await client.persist("hook.list", { conv });
  return hooks.map(hook => ({ ...hook, conv }));
}

/** Lists the incoming webhooks that the user has created in the groups that they manage. */
export function ownHookList(store) {
  return hookList(store, async () => {
    await store.client.loadAllConversations();
    const hooks = [];
    for (const group of [...store.client.conversations.values()])
      if (group.kind === "group" && group.role !== "member")
        for (const hook of await loadHooks(store, group.conv))
          if (hook.creator === store.me) hooks.push({ ...hook, groupName: nameOf(group) });
    return hooks;
  });
}

function hookList(store, load) {
  const show = async hook => {
    const reload = async () => (await loadHooks(store, hook.conv)).find(({ id }) => id === hook.id);
    const found = hook.path ? hook : await loadSecret(store, "path", reload);
    return found ? showAddress(found) : list.reload();
  };
  const adopt = async ({ conv, id, name }) => {
    const text = t(
      "The webhook will work again, with the same URL and your permissions. Its creator still knows that URL.",
    );
    if (!(await ask({ title: t("Adopt “{name}”?", { name }), button: t("Adopt"), text }))) return;
    await store.client.adoptHook(conv, id);
    list.reload();
  };
  const revoke = async ({ conv, id, name }) => {
    if (
      !(await ask({
        title: t("Revoke “{name}”?", { name }),
        button: t("Revoke"),
        text: t("The webhook URL will stop working. Existing messages are kept."),
      }))
    )
      return;
    await store.client.revokeHook(conv, id);
    list.update(hooks => hooks.filter(other => other.id !== id));
  };
  const list = new PagedList({
    label: t("Incoming webhooks"),
    empty: t("No incoming webhooks yet."),
    rowOf: hook =>
      rowOf(hook, store, {
        onShow: () => list.attempt(() => show(hook)),
        onAdopt: () => list.attempt(() => adopt(hook)),
        onRevoke: () => list.attempt(() => revoke(hook)),
      }),
    load: async () => {
      const hooks = await load();
      await store.profiles.load(hooks.map(({ creator }) => creator));
      return { items: hooks.sort((a, b) => b.created - a.created) };
    },
  });
  list.reload();
  return list;
}

export function showHooks(store, group) {
  const list = hookList(store, () => loadHooks(store, group.conv));
  const name = h("input", { required: true, maxlength: 64, autocomplete: "off", placeholder: t("Alerts") });
  const create = async () => {
    showAddress(await store.client.createHook(group.conv, name.value));
    name.value = "";
    list.reload();
  };
  showDialog(
    t("Incoming webhooks for “{name}”", { name: nameOf(group) }),
    h(
      "div",
      { class: "stacked" },
      h(
        "p",
        { class: "hint" },
        t(
          "Tools that post to Slack or Mattermost can post here. A webhook works as long as its creator is " +
            "an admin of this group.",
        ),
      ),
      store.mayHere("invite") &&
        store.mayHere("send") &&
        actionForm({ button: t("Create webhook"), action: create }, field(t("Name"), name)),
      list.element,
    ),
  );
}
