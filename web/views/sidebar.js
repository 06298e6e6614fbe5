// The list of conversations with its search, and the account menu.

import { ADMIN_URL } from "../admin/admin_page.js";
import { reportsLink } from "../admin/report_badge.js";
import { showOwnFiles } from "../files/own_files.js";
import { firstSteps } from "../invites/first_steps.js";
import { showInvites } from "../invites/invites.js";
import { showKeys } from "../keyboard/shortcuts.js";
import { showBlocked } from "../people/blocking.js";
import { editProfile } from "../people/card.js";
import { showExport } from "../people/export.js";
import { mentionsButton } from "../mentions/list.js";
import { ConversationList } from "../list/conversation_list.js";
import { foundPeople } from "../people/found_people.js";
import { searchResults } from "../search/results.js";
import { arrowKeys } from "../ui/arrow_keys.js";
import { personAvatar } from "../ui/avatar.js";
import { h, icon, iconButton } from "../ui/dom.js";
import { isTouchScreen } from "../ui/keys.js";
import { foldName } from "../ui/names.js";

const STATUSES = [["online", "Online"], ["away", "Away"],
                  ["busy", "Do not disturb"], ["invisible", "Invisible"]];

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

/** Returns {element, draw, list}. */
export function sidebarView(store, { onNew, onContacts, onTalk, signal, ...accountDoes }) {
  const list = new ConversationList(store, { onOpen: onTalk });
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
  const server = h("h2", { class: "server-name", dir: "auto" });
  const element = h("section", { class: "sidebar", "aria-label": "Caucus" },
    server,
    h("header", { class: "sidebar-head" }, account.button, account.menu,
      mentionsButton(store), contacts, start),
    h("div", { class: "filter-box" }, icon("search"), filter),
    reportsLink(store, signal), list.toolbar,
    h("nav", { class: "list", "aria-label": "Conversations" }, list.element,
      people.element, empty, results.element, steps.element));

  function draw() {
    server.textContent = store.client.hello.server_name ?? "";
    server.hidden = !server.textContent;
    account.draw();
    contacts.hidden = !store.may("find");
    start.hidden = !store.may("start");
    const wanted = foldName(filter.value);
    list.draw(wanted);
    results.draw(filter.value);
    people.draw(filter.value.trim(), list.shown);
    steps.draw();
    empty.hidden = !list.isBlank
      || [people, results, steps].some(part => !part.element.hidden);
    empty.textContent = wanted && store.me
      ? "No names found. This server does not search in messages."
      : start.hidden ? "No conversations yet."
      : store.me ? "No conversations yet. Start one with the button above."
      : store.connection.state === "waiting"
        ? "Your conversations appear when the connection is back." : "Loading…";
  }
  return { element, draw, list };
}
