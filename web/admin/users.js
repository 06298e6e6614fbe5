// The admin People tab, for managing users' roles, passwords and sessions.

import { listText, t } from "../i18n/i18n.js";
import { linkBox } from "../invites/link_box.js";
import { nodes } from "../nodes.js";
import { showRemoval } from "../users/removal.js";
import { formerMember } from "../state/profiles.js";
import { disabledBadge, kindBadge } from "../users/label.js";
import { ask } from "../ui/ask.js";
import { userAvatar } from "../ui/avatar.js";
import { actionForm, field, showDialog, textButton } from "../ui/dialog.js";
import { h, iconButton } from "../ui/dom.js";
import { shortTimeOf } from "../ui/format.js";
import { openMenu } from "../ui/menu.js";
import { PagedList, recordText } from "../ui/paged_list.js";
import { showInvitations } from "./users/invitations.js";

const roles = () => ({
  member: { label: t("Member"), text: t("Members cannot open this page.") },
  admin: { label: t("Admin"), text: t("Admins manage users, and can read and change every group.") },
  operator: {
    label: t("Operator"),
    text: t("Operators control the whole server. With an API key, they can read every conversation."),
  },
});

const PROGRESS_POLL_MS = 1000;

const roleOf = ({ role, operator }) => (operator ? "operator" : role);

function roleQuestion(role, values) {
  return role === "member"
    ? t("Make {name} ({username}) a member?", values)
    : role === "admin"
      ? t("Make {name} ({username}) an admin?", values)
      : t("Make {name} ({username}) an operator?", values);
}

function roleBadge(role) {
  const names = { admin: t("admin"), operator: t("operator"), service: t("service") };
  return h("span", { class: "role" }, names[role]);
}

function showChanged(user, { list }) {
  list.update(rows => rows.map(row => (row.user === user.user ? user : row)));
}

async function change({ user }, tab, fields) {
  showChanged(await tab.client.putUser(user, fields), tab);
}

async function setRole(user, tab, role) {
  if (
    role === roleOf(user) ||
    !(await ask({
      title: roleQuestion(role, { name: user.name, username: `@${user.user}` }),
      text: roles()[role].text,
      button: t("Change role"),
    }))
  )
    return;
  await change(
    user,
    tab,
    role === "operator" ? { operator: true } : { role, ...(user.operator && { operator: false }) },
  );
}

/** Names the incoming webhooks that stop working when their creator is disabled, or returns "". */
async function describeHooks({ user }, { client }) {
  const names = [];
  let after;
  do {
    const page = await client.userHooks(user, { after });
    names.push(...page.hooks.filter(({ active }) => active).map(({ name }) => name));
    after = page.next;
  } while (after);
  return names.length === 0
    ? ""
    : t("These incoming webhooks will stop until an admin of their group adopts them: {names}", {
        names: listText(names),
      });
}

async function toggleGuest(user, tab) {
  const text = t("Guests see only the groups that they are added to. This user stays in their current groups.");
  if (
    user.guest ||
    (await ask({ title: t("Make {name} a guest?", { name: user.name }), button: t("Change role"), text }))
  )
    await change(user, tab, { guest: !user.guest });
}

function editEmail(user, tab) {
  const input = h("input", {
    type: "email",
    maxlength: 254,
    autocomplete: "off",
    autofocus: true,
    dir: "ltr",
    ".value": user.email ?? "",
  });
  async function save() {
    await change(user, tab, { email: input.value.trim() });
    dialog.close();
  }
  const hint = t("The address cannot reset the password until the user confirms it.");
  const dialog = showDialog(
    user.name,
    actionForm({ button: t("Save"), action: save }, field(t("Email address"), input, hint)),
  );
}

export async function toggleDisabled(user, tab) {
  if (
    user.disabled ||
    (await ask({
      title: t("Disable {name}?", { name: user.name }),
      button: t("Disable"),
      text: `${t("The user will be logged out and cannot log in again. Their messages are kept.")} ${await describeHooks(user, tab).catch(() => t("Their incoming webhooks will stop."))}`.trim(),
    }))
  )
    await change(user, tab, { disabled: !user.disabled });
}

async function resetPassword({ user, name, claimed, disabled }, { client }) {
  const { code, expires } = await client.createReset(user);
  showDialog(
    claimed ? t("Reset link for {name}", { name }) : t("Password link for {name}", { name }),
    linkBox(`${nodes.current}/#reset=${code}`),
    h(
      "p",
      { class: "hint centered" },
      t("Send this link only to {username}. It works once, until {time}.", {
        username: `@${user}`,
        time: shortTimeOf(expires),
      }),
      " ",
      claimed
        ? t("Using the link logs the user out everywhere and shows them that you created it.")
        : t("Anyone who uses the link gets access to this account and all its conversations."),
      disabled && ` ${t("The old password no longer works. Enable the account before you send the link.")}`,
    ),
  );
}

async function endSessions({ user, name }, { client, store }) {
  if (
    !(await ask({
      title: t("Log {name} out everywhere?", { name }),
      button: t("End sessions"),
      text: t("They have to log in again on all their devices."),
    }))
  )
    return;
  await client.logOutUser(user);
  store.emit("problem", { text: t("{name} is logged out everywhere.", { name }) });
}

async function removeTwoFactor(profile, { operate, store, list }) {
  const { user, name } = profile;
  if (
    !(await ask({
      title: t("Reset two-factor authentication for {name}?", { name }),
      button: t("Reset 2FA"),
      text: t("The user will be logged out and can then log in with only a password. Verify their identity first."),
    }))
  )
    return;
  const { removed } = await operate("DELETE", `admin/users/${encodeURIComponent(user)}/second-factor`);
  showChanged({ ...profile, second_factor: false }, { list });
  store.emit("problem", {
    text: removed
      ? t("Two-factor authentication is now off for {name}.", { name })
      : t("{name} has not set up two-factor authentication.", { name }),
  });
}

function deleteAccount({ user, name }, tab) {
  async function remove(options) {
    const removed = await tab.client.removeUser(user, options);
    await tab.store.profiles.reload(user);
    showChanged(removed, tab);
  }
  showRemoval({ title: t("Remove {name}?", { name }), button: t("Remove"), user, remove });
}

async function eraseMessages({ user }, tab) {
  if (
    await ask({
      title: t("Erase the messages of {username}?", { username: `@${user}` }),
      button: t("Erase"),
      text: t("This cannot be undone."),
    })
  )
    showChanged(await tab.client.removeUser(user, { messages: "erase" }), tab);
}

/**
 * Renders the list row of a deleted account. While it is in the DOM, it polls the deletion's progress until that
 * completes.
 */
function removedRowOf(profile, tab) {
  const {
    user,
    removal: { messages, done, total },
  } = profile;
  const hasEnded = done === total;
  const row = h(
    "li",
    { "data-user": user },
    userAvatar(user, tab.store),
    recordText(
      formerMember(),
      `@${user}`,
      hasEnded && (messages === "keep" ? t("messages kept") : t("messages erased")),
    ),
    h(
      "span",
      { class: "role disabled" },
      hasEnded ? t("Removed") : t("Removing: {percent}%", { percent: Math.floor((100 * done) / total) }),
    ),
    hasEnded &&
      messages === "keep" &&
      iconButton("trash", t("Erase the messages of {username}", { username: `@${user}` }), () =>
        tab.list.attempt(() => eraseMessages(profile, tab)),
      ),
  );
  async function refresh() {
    if (row.isConnected)
      // On an error, re-render the unchanged row, which schedules the next poll.
      showChanged(await tab.client.user(user).catch(() => ({ ...profile })), tab);
  }
  if (!hasEnded) setTimeout(refresh, PROGRESS_POLL_MS);
  return row;
}

function menuOf(user, tab) {
  const { operator } = tab.client.hello;
  const run =
    (action, ...more) =>
    () =>
      tab.list.attempt(() => action(user, tab, ...more));
  const canLogIn = user.claimed && !user.disabled;
  return [
    ...Object.entries(roles()).map(
      ([role, { label }]) =>
        (operator || role !== "operator") && { label, checked: role === roleOf(user), run: run(setRole, role) },
    ),
    "-",
    user.role === "member" && {
      label: user.guest ? t("Make a full member") : t("Make a guest"),
      icon: "person",
      run: run(toggleGuest),
    },
    (operator || (canLogIn && user.role === "member")) && {
      label: t("Set email address"),
      icon: "mention",
      run: run(editEmail),
    },
    user.claimed &&
      (operator || user.role === "member") && { label: t("Reset password"), icon: "key", run: run(resetPassword) },
    operator &&
      !user.claimed &&
      !user.disabled && { label: t("Create password link"), icon: "key", run: run(resetPassword) },
    operator && user.claimed && { label: t("Reset 2FA"), icon: "lock", run: run(removeTwoFactor) },
    canLogIn && { label: t("End sessions"), icon: "devices", run: run(endSessions) },
    { label: user.disabled ? t("Enable") : t("Disable"), icon: "block", run: run(toggleDisabled) },
    !user.operator && { label: t("Remove"), icon: "trash", run: run(deleteAccount) },
  ];
}

function rowOf(profile, tab) {
  if (profile.removal) return removedRowOf(profile, tab);
  const { user, name, role, disabled, last_seen } = profile;
  const isMe = user === tab.store.me;
  const mayManage = !isMe && role !== "service" && !profile.bot && (tab.client.hello.operator || !profile.operator);
  const label = t("Manage {name}", { name });
  return h(
    "li",
    { "data-user": user },
    userAvatar(user, tab.store),
    recordText(
      name,
      `@${user}`,
      profile.email,
      isMe ? t("you") : last_seen > 0 && t("last seen {time}", { time: shortTimeOf(last_seen) }),
    ),
    disabled && disabledBadge(),
    !disabled && !profile.claimed && h("span", { class: "role" }, t("Unclaimed")),
    kindBadge(profile),
    profile.second_factor && h("span", { class: "role" }, t("2FA")),
    role !== "member" && roleBadge(roleOf(profile)),
    mayManage &&
      iconButton("more", label, ({ currentTarget }) => openMenu(currentTarget, label, menuOf(profile, tab)), {
        "aria-haspopup": "menu",
      }),
  );
}

export function usersTab({ client, store, operate }) {
  const search = h("input", { type: "search", maxlength: 64, autocomplete: "off", onInput: () => list.reloadSoon() });
  const list = new PagedList({
    label: t("People"),
    empty: t("No users found."),
    rowOf: user => rowOf(user, { client, store, operate, list }),
    load: async after => {
      const { users, next } = await client.users({ text: search.value.trim() || undefined, after });
      await store.profiles.load(users.map(({ user }) => user));
      return { items: users, next };
    },
  });
  list.reload();
  return h(
    "div",
    { class: "stacked accounts" },
    field(t("Search people"), search),
    client.hello.operator &&
      textButton(t("Invite unclaimed accounts"), () => list.attempt(() => showInvitations(operate))),
    list.element,
  );
}
