// The tab with all accounts: their roles, passwords and sessions.

import { linkBox } from "../invites/link_box.js";
import { currentNode } from "../nodes.js";
import { ask } from "../ui/ask.js";
import { personAvatar } from "../ui/avatar.js";
import { field, showDialog } from "../ui/dialog.js";
import { h, iconButton } from "../ui/dom.js";
import { shortTimeOf } from "../ui/format.js";
import { openMenu } from "../ui/menu.js";
import { PagedList, recordText } from "../ui/paged_list.js";

const ROLES = {
  member: { label: "Member", text: "Members cannot open this page." },
  admin: { label: "Admin",
           text: "Admins manage people, and can read and change every group." },
  operator: { label: "Operator",
              text: "Operators control the whole server. With a key, they can "
                + "read every conversation." },
};

const roleOf = ({ role, operator }) => operator ? "operator" : role;

async function change({ user }, { client, list }, fields) {
  const changed = await client.putUser(user, fields);
  list.update(rows => rows.map(row => row.user === user ? changed : row));
}

async function setRole(person, tab, role) {
  if (role === roleOf(person) || !await ask({
    title: `Make ${person.name} (@${person.user}) ${
      role === "member" ? "a" : "an"} ${role}?`,
    text: ROLES[role].text, button: "Change role" }))
    return;
  await change(person, tab, role === "operator" ? { operator: true }
    : { role, ...person.operator && { operator: false } });
}

async function toggleDisabled(person, tab) {
  if (person.disabled || await ask({
    title: `Disable ${person.name}?`, button: "Disable",
    text: "They are logged out and cannot log in again. Their messages stay." }))
    await change(person, tab, { disabled: !person.disabled });
}

async function resetPassword({ user, name, claimed }, { client }) {
  const { code, expires } = await client.createReset(user);
  showDialog(`${claimed ? "Reset link" : "Password link"} for ${name}`,
    linkBox(`${currentNode()}/#reset=${code}`),
    h("p", { class: "hint centered" },
      `Send it only to @${user}. It works once, until ${shortTimeOf(expires)}. `
      + (claimed
        ? "Using it logs them out everywhere, and tells them that you made it."
        : "Whoever uses it gets this account, with all its conversations.")));
}

async function endSessions({ user, name }, { client, store }) {
  if (!await ask({ title: `Log ${name} out everywhere?`, button: "End sessions",
                   text: "They have to log in again on all their devices." }))
    return;
  await client.logOutUser(user);
  store.emit("problem", { text: `${name} is logged out everywhere.` });
}

function menuOf(person, tab) {
  const { operator } = tab.client.hello;
  const run = (action, ...more) => () =>
    tab.list.attempt(() => action(person, tab, ...more));
  const canLogIn = person.claimed && !person.disabled;
  return [
    ...Object.entries(ROLES).map(([role, { label }]) =>
      (operator || role !== "operator")
        && { label, checked: role === roleOf(person), run: run(setRole, role) }),
    "-",
    canLogIn && (operator || person.role === "member")
      && { label: "Reset password", icon: "key", run: run(resetPassword) },
    operator && !person.claimed && !person.disabled
      && { label: "Make password link", icon: "key", run: run(resetPassword) },
    canLogIn && { label: "End sessions", icon: "devices", run: run(endSessions) },
    { label: person.disabled ? "Enable" : "Disable", icon: "block",
      run: run(toggleDisabled) },
  ];
}

function rowOf(person, tab) {
  const { user, name, role, disabled, last_seen } = person;
  const isMe = user === tab.store.me;
  const mayManage = !isMe && role !== "service"
    && (tab.client.hello.operator || !person.operator);
  const label = `Manage ${name}`;
  return h("li", { "data-user": user }, personAvatar(user, tab.store),
    recordText(name, `@${user}`,
               isMe ? "you" : last_seen > 0 && `seen ${shortTimeOf(last_seen)}`),
    disabled && h("span", { class: "role disabled" }, "Disabled"),
    !disabled && !person.claimed && h("span", { class: "role" }, "Unclaimed"),
    role !== "member" && h("span", { class: "role" }, roleOf(person)),
    mayManage && iconButton("more", label, ({ currentTarget }) =>
      openMenu(currentTarget, label, menuOf(person, tab)),
    { "aria-haspopup": "menu" }));
}

export function peopleTab({ client, store }) {
  const search = h("input", { type: "search", maxlength: 64, autocomplete: "off",
                              onInput: () => list.reloadSoon() });
  const list = new PagedList({
    label: "People", empty: "Nobody found.",
    rowOf: person => rowOf(person, { client, store, list }),
    load: async after => {
      const { users, next } = await client.users(
        { text: search.value.trim() || undefined, after });
      await store.profiles.load(users.map(({ user }) => user));
      return { items: users, next };
    },
  });
  list.reload();
  return h("div", { class: "stacked accounts" }, field("Search people", search),
           list.element);
}
