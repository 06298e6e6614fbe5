// The API keys tab, for operators.

import { t } from "../i18n/i18n.js";
import { ask } from "../ui/ask.js";
import { actionForm, field, textButton } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { formatTime, shortTimeOf } from "../ui/format.js";
import { PagedList, recordText } from "../ui/paged_list.js";
import { nameInput, showSecret } from "./secret.js";

const DAY_S = 86_400;
const keyEnds = () => [
  [0, t("Never")],
  [DAY_S, t("In a day")],
  [90 * DAY_S, t("In 90 days")],
  [365 * DAY_S, t("In a year")],
];
const REVOKE_PASSES_MAX = 10;

const roleNames = () => ({ member: t("Member"), service: t("Service"), admin: t("Admin") });

const rolesHint = () =>
  h(
    "p",
    { class: "hint" },
    t(
      "Bots and backends authenticate with API keys. A service key can read and post in every " +
        "conversation. An admin key manages users, groups and nodes.",
    ),
    " ",
    t("Give a bot a member key, which has access only to the bot's own conversations."),
  );

async function removeKey(name, operate) {
  if (
    await ask({
      title: t("Remove the API key “{name}”?", { name }),
      button: t("Remove"),
      text: t("Apps that use this key lose access immediately. Everything created with it is kept."),
    })
  )
    await operate("DELETE", `admin/keys/${name}`);
}

/** Makes one paginated pass that revokes everything created with an API key. Returns whether it found anything. */
async function revokeOnce(name, operate) {
  let hasFound = false;
  for (let after = ""; after !== undefined; ) {
    const { webhooks, accounts, next } = await operate(
      "POST",
      `admin/keys/${name}/revoke?after=${encodeURIComponent(after)}`,
    );
    hasFound ||= webhooks.length + accounts.length > 0;
    after = next;
  }
  return hasFound;
}

/**
 * Revokes an API key and everything created with it. The clean-up repeats until it finds nothing, because a node may
 * briefly accept the key after its removal.
 */
async function revokeKey(name, operate) {
  if (
    !(await ask({
      title: t("Revoke the compromised API key “{name}”?", { name }),
      button: t("Revoke everything"),
      text: t(
        "This removes the key and all sessions, passwords, admin roles and webhooks created with it, " +
          "including legitimate ones.",
      ),
    }))
  )
    return;
  for (let pass = 1; await revokeOnce(name, operate); ++pass)
    if (pass === REVOKE_PASSES_MAX)
      throw new Error(t("The key is still being used to make changes. Check the cluster's health."));
}

function rowOf({ name, role, expires, used }, operate, list) {
  const run = action => () =>
    list.attempt(async () => {
      await action(name, operate);
      await list.reload();
    });
  const day = used && formatTime(used, { dateStyle: "medium", timeZone: "UTC" });
  return h(
    "li",
    {},
    recordText(
      name,
      roleNames()[role],
      used ? t("last used {date}", { date: day }) : t("never used"),
      expires && t("until {time}", { time: shortTimeOf(expires) }),
    ),
    h(
      "span",
      { class: "record-actions" },
      textButton(t("Revoke"), run(revokeKey)),
      textButton(t("Remove"), run(removeKey), "quiet danger"),
    ),
  );
}

function keyForm(operate, list) {
  const name = nameInput("billing");
  const role = h(
    "select",
    { required: true },
    h("option", { value: "" }, t("Choose a role")),
    Object.entries(roleNames()).map(([value, label]) => h("option", { value }, label)),
  );
  const end = h(
    "select",
    {},
    keyEnds().map(([value, label]) => h("option", { value }, label)),
  );
  async function action() {
    const made = await operate("POST", "admin/keys", {
      name: name.value,
      role: role.value,
      expires_s: Number(end.value),
    });
    name.value = role.value = "";
    showSecret(
      t("API key “{name}”", { name: made.name }),
      made.key,
      h("p", {}, t("Role"), ": ", h("strong", {}, roleNames()[made.role])),
      rolesHint(),
    );
    await list.reload();
  }
  return actionForm(
    { button: t("Create key"), action },
    h("div", { class: "field-row" }, field(t("Name"), name), field(t("Role"), role), field(t("Expires"), end)),
  );
}

export function keysTab({ operate }) {
  const list = new PagedList({
    label: t("API keys"),
    empty: t("No API keys yet."),
    rowOf: key => rowOf(key, operate, list),
    load: async () => ({ items: (await operate("GET", "admin/keys")).keys }),
  });
  list.reload();
  return h("div", { class: "stacked" }, rolesHint(), keyForm(operate, list), list.element);
}
