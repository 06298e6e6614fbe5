// The list of conversations with its search, and the account menu.

import { ADMIN_URL } from "../admin/admin_page.js";
import { levelText } from "../alerts/level_menu.js";
import { showOwnFiles } from "../files/own_files.js";
import { firstSteps } from "../invites/first_steps.js";
import { showInvites } from "../invites/invites.js";
import { showKeys } from "../keyboard/shortcuts.js";
import { showBlocked } from "../people/blocking.js";
import { editProfile } from "../people/card.js";
import { showExport } from "../people/export.js";
import { mentionsButton } from "../mentions/list.js";
import { foundPeople } from "../people/found_people.js";
import { searchResults } from "../search/results.js";
import { arrowKeys } from "../ui/arrow_keys.js";
import { avatarOf, personAvatar } from "../ui/avatar.js";
import { h, icon, iconButton, reconcile } from "../ui/dom.js";
import { listTime, typingText } from "../ui/format.js";
import { isTouchScreen } from "../ui/keys.js";
import { foldName } from "../ui/names.js";

const STATUSES = [["online", "Online"], ["away", "Away"],
                  ["busy", "Do not disturb"], ["invisible", "Invisible"]];

/** Each drawn row costs a name and a status, also after a reconnect. */
const ROWS_STEP = 100;

/** The second line of a row: who is typing, or the last message. */
function previewOf(one, store) {
  const typing = typingText(store.typingIn(one.conv), one.kind);
  if (typing)
    return { text: `${typing}…`, live: true };
  const waiting = store.client.outbox.of(one.conv).at(-1);
  if (waiting)
    return { text: (waiting.state === "failed" ? "Not sent: " : "You: ")
                   + store.summaryOf(waiting) };
  if (!one.last)
    return { text: one.log.firstSeq > 1 ? "No recent messages" : "No messages yet",
             faint: true };
  const who = one.last.from === store.me ? "You: "
    : one.kind === "group" ? `${store.profiles.authorOf(one.last)}: ` : "";
  return { text: who + store.summaryOf(one.last) };
}

function rowOf(one, store, now) {
  const name = store.titleOf(one);
  const preview = previewOf(one, store);
  const current = one.conv === store.openConv;
  const when = one.activeAt ? listTime(one.activeAt, now) : "";
  const status = store.presenceOf(one.peer)?.status;
  const named = store.mentionsOf(one).length > 0;
  const silenced = store.levelOf(one) !== "all" && levelText(one, now);
  const build = () => h("li", {}, h("a", {
    class: `row${one.unread ? " unread" : ""}${silenced ? " silenced" : ""}`,
    href: `#/c/${encodeURIComponent(one.conv)}`,
    "aria-current": current ? "true" : null, "data-conv": one.conv,
  }, avatarOf(one, store),
     h("span", { class: "row-main" },
       h("span", { class: "row-top" },
         h("span", { class: "row-name" }, name),
         silenced && h("span", { class: "row-level", role: "img", title: silenced,
                              "aria-label": silenced }, icon("muted")),
         h("time", { class: "row-time" }, when)),
       h("span", { class: "row-bottom" },
         h("span", { class: `row-preview${preview.live ? " live" : ""}`
                     + (preview.faint ? " faint" : "") }, preview.text),
         named && h("span", { class: "badge at", role: "img",
                              "aria-label": "You are mentioned" }, "@"),
         one.unread > 0 && h("span", {
           class: "badge", "aria-label": `${one.unread} unread`,
         }, one.unread > 99 ? "99+" : one.unread)))));
  const version = [name, preview.text, current, when, one.unread, named, status,
                   silenced].join("\n");
  return { key: one.conv, version, build };
}

/** A menu item with a check mark. Returns {element, draw}. `isOn` may return a
 * promise. */
function switchItem(iconName, label, isOn, toggle) {
  const element = h("button", {
    type: "button", class: "menu-item", role: "menuitemcheckbox",
    "aria-checked": "false", onClick: () => {
      element.parentElement.hidePopover(); // it would cover the toast
      toggle();
    },
  }, icon(iconName), label, icon("check"));
  async function draw() {
    element.ariaChecked = String(await isOn());
  }
  return { element, draw };
}

function alertSwitches(alerts) {
  return [
    switchItem("bell", "Notifications", () => alerts.isSwitchedOn(),
               () => alerts.toggle()),
    switchItem("sound", "Sound", () => alerts.hasSound, () => alerts.toggleSound()),
  ];
}

function accountMenu(store, { user, alerts, onPassword, onLogout,
                                onLogoutEverywhere, onRemove }) {
  const select = status => {
    store.client.setStatus(status);
    menu.hidePopover();
    draw();
  };
  const item = (name, label, onClick) => h("button", {
    type: "button", class: "menu-item", role: "menuitem", onClick: () => {
      menu.hidePopover();
      onClick();
    },
  }, icon(name), label);
  const options = STATUSES.map(([status, label]) => h("button", {
    type: "button", class: "menu-item", role: "menuitemradio",
    "data-status": status, onClick: () => select(status),
  }, h("span", { class: `dot still ${status}` }), label, icon("check")));
  const profile = item("person", "Your profile", () => editProfile(store));
  const admin = item("people", "Administration", () => location.assign(ADMIN_URL));
  const invite = item("link", "Invite people", () => showInvites(store));
  const files = item("file", "Your files", () => showOwnFiles(store));
  const download = item("download", "Download my data", () => showExport(store));
  const remove = item("trash", "Delete account", onRemove);
  const switches = alertSwitches(alerts);
  const menu = arrowKeys(h("div", {
    class: "menu", id: "account-menu", popover: "auto", role: "menu",
    "aria-label": "Account",
    onBeforetoggle: () => switches.forEach(one => one.draw()),
    onToggle: ({ newState }) => newState === "open" && options.find(
      option => option.ariaChecked === "true")?.focus(),
  }, options, h("hr"),
  profile, invite, admin,
  item("block", "Blocked people", () => showBlocked(store)),
  switches.map(({ element }) => element),
  !isTouchScreen() && item("keyboard", "Keyboard shortcuts", showKeys),
  onPassword && item("key", "Change password", onPassword),
  item("logout", "Log out", onLogout),
  item("devices", "Log out everywhere", onLogoutEverywhere), files, download, remove));
  const face = h("span");
  const statusText = h("span", { class: "me-status" });
  const name = h("span", { class: "me-name" });
  const button = h("button", { type: "button", class: "me",
                               popovertarget: menu.id,
                               title: "Account and status" },
                   face, h("span", { class: "me-text" }, name, statusText),
                   icon("expand"));
  let drawn = "";
  function draw() {
    const { status } = store.client;
    files.hidden = !store.client.knows("file.list");
    download.hidden = !store.client.knows("file.link");
    remove.hidden = !store.client.knows("account.remove") || !store.may("account");
    profile.hidden = !store.may("profile");
    admin.hidden = store.client.hello.role !== "admin";
    invite.hidden = !store.client.hello.may_invite || !store.may("invite");
    const online = store.connection.state === "online";
    const shown = online ? status : "offline";
    const ownName = store.profiles.bareNameOf(user);
    if (drawn === `${shown} ${ownName}`)
      return;
    drawn = `${shown} ${ownName}`;
    name.textContent = ownName;
    statusText.textContent = online
      ? STATUSES.find(([known]) => known === status)[1] : "Not connected";
    face.replaceChildren(personAvatar(user, store, { status: shown }));
    for (const option of options)
      option.setAttribute("aria-checked",
                          String(option.dataset.status === status));
  }
  return { button, menu, draw };
}

/** The end of the list, which adds rows when it comes into view. Returns
 * {element, cut(conversations)}; `cut` returns those to draw. */
function olderRows(store) {
  const element = h("p", { class: "list-older", hidden: true }, "Loading older conversations…");
  let count = ROWS_STEP;
  new IntersectionObserver(entries => {
    if (!entries.at(-1).isIntersecting)
      return;
    count = element.previousElementSibling.childElementCount + ROWS_STEP;
    store.loadAllConversations();
    store.changed();
  }).observe(element);
  function cut(conversations) {
    element.hidden = conversations.length <= count
      && (store.client.hasAllConversations || store.client.state !== "online");
    return conversations.slice(0, count);
  }
  return { element, cut };
}

/** Returns {element, draw}. */
export function sidebarView(store, { onNew, onContacts, onTalk, ...accountDoes }) {
  const list = h("ul", { class: "rows" });
  const account = accountMenu(store, accountDoes);
  const filter = h("input", {
    type: "search", class: "filter", placeholder: "Search",
    "aria-label": "Search", onInput: () => draw(),
    maxlength: 80, // fits the node's 256 bytes in any script
  });
  const results = searchResults(store);
  const people = foundPeople(store, { redraw: draw, onTalk: conversation => {
    filter.value = "";
    onTalk(conversation);
  } });
  const contacts = iconButton("contacts", "Contacts", onContacts);
  const start = iconButton("compose", "New conversation", onNew,
                           { id: "new-conversation" });
  const steps = firstSteps(store, onNew);
  const empty = h("div", { class: "list-empty" });
  const older = olderRows(store);
  const server = h("h2", { class: "server-name", dir: "auto" });
  const element = h("section", { class: "sidebar", "aria-label": "Caucus" },
    server,
    h("header", { class: "sidebar-head" }, account.button, account.menu,
      mentionsButton(store), contacts, start),
    h("div", { class: "filter-box" }, icon("search"), filter),
    h("nav", { class: "list", "aria-label": "Conversations" }, list, older.element,
      people.element, empty, results.element, steps.element));

  function draw() {
    server.textContent = store.client.hello.server_name ?? "";
    server.hidden = !server.textContent;
    account.draw();
    contacts.hidden = !store.may("find");
    start.hidden = !store.may("start");
    const wanted = foldName(filter.value);
    if (wanted)
      store.loadAllConversations();
    const now = store.client.nodeTime();
    const shown = store.sorted().filter(one => !wanted
      || foldName(`${store.titleOf(one)} ${one.peer ?? ""}`).includes(wanted));
    reconcile(list, older.cut(shown).map(one => rowOf(one, store, now)));
    results.draw(filter.value);
    people.draw(filter.value.trim(), shown);
    steps.draw();
    empty.hidden = shown.length > 0 || !older.element.hidden
      || [people, results, steps].some(part => !part.element.hidden);
    empty.textContent = wanted && store.me
      ? "No names found. This server does not search in messages."
      : start.hidden ? "No conversations yet."
      : store.me ? "No conversations yet. Start one with the button above."
      : store.connection.state === "waiting"
        ? "Your conversations appear when the connection is back." : "Loading…";
  }
  return { element, draw };
}
