// Starts the page. Shows the login form or the conversations.

import { followAddress } from "./address.js";
import { adminPage, isAtAdminPage } from "./admin/admin_page.js";
import { operatorRequest } from "./admin/operator_request.js";
import { Alerts } from "./alerts/alerts.js";
import { levelButton } from "./alerts/level_menu.js";
import { notificationOffer } from "./alerts/offer.js";
import { followSession, rememberedSession } from "./api.js";
import { CaucusClient } from "./caucus.js";
import { baseOf } from "./client/account.js";
import { followDevice } from "./device.js";
import { enter, followEntryLinks } from "./entry/entry.js";
import { farewellCard } from "./entry/farewell.js";
import { entryLinkIn } from "./entry/links.js";
import { showResetNotice } from "./entry/reset_notice.js";
import { WaitingFiles } from "./files/waiting_files.js";
import { hideUseless } from "./hidden.js";
import { welcomeNewcomer } from "./invites/first_steps.js";
import { followKeys } from "./keyboard/shortcuts.js";
import { findNodes, nodes, socketUrls } from "./nodes.js";
import { Notifications } from "./notifications.js";
import { installWorker, showOfflineNotice } from "./offline.js";
import { BASE } from "./base_url.js";
import { showCard } from "./people/card.js";
import { showOwnRemoval } from "./people/removal.js";
import { Session } from "./session.js";
import { settingsPage } from "./settings/settings_page.js";
import { cacheStorage, fileStorageOf, finishLogout, forgetFilesOf } from "./state/storage.js";
import { Store } from "./state/store.js";
import { ask } from "./ui/ask.js";
import { h } from "./ui/dom.js";
import { serverName } from "./ui/logo.js";
import { hashOf } from "./ui/names.js";
import { announcer } from "./views/announcer.js";
import { bannerView } from "./views/banner.js";
import { chatView } from "./views/chat.js";
import { ContactsDialog } from "./views/contacts.js";
import { GroupDialog } from "./views/group.js";
import { NewConversation } from "./views/new_conversation.js";
import { showPasswordDialog } from "./views/password.js";
import { sidebarView } from "./views/sidebar.js";
import { toastView } from "./views/toast.js";
import { Written } from "./state/written.js";

/** If more entries than this are missing, the client skips them. They are
 * loaded when the user scrolls up. */
const LONGEST_HOLE = 500;
const SETTINGS = "#/settings";
const UNSENT = "Drafts and messages that are only on this device will be deleted.";

function show(...elements) {
  document.getElementById("app").replaceChildren(...elements);
}

function forgetAddress() {
  history.replaceState(null, "", `${BASE}/`);
}

/** `known`: {session} or {expired}, see `enter`. */
function showEntry(known) {
  document.title = "Caucus";
  enter({ ...known, show, onSession: showConversations });
}

function makeClient(session, written) {
  return new CaucusClient({
    url: socketUrls(), token: session.token,
    device: "web", outboxStore: written, storage: cacheStorage, longestHole: LONGEST_HOLE,
    // A `goaway` may name a node that this page may not use.
    roams: false,
  });
}

function setTitle(store) {
  const unread = store.totalUnread;
  const server = serverName(store.client.hello);
  const name = store.current ? `${store.titleOf(store.current)} · ${server}` : server;
  document.title = unread > 0 ? `(${unread}) ${name}` : name;
}

/** Registers this device for pushes again, with the next session's token. */
function renewDevice(client, notifications) {
  const off = client.on("ready", () => {
    off();
    notifications.keepOn().catch(() => {}); // retried at the next page load
  });
}

/** The actions of the account menu and the settings. */
function accountActions(store, session, notifications, written) {
  const isAllSent = async () => written.isEmpty && store.waitingFiles.isEmpty();
  const logOut = async () => {
    await notifications.turnOff().catch(() => {});
    session.logOut();
  };
  const changePassword = async (password, newPassword) => {
    await session.changePassword(password, newPassword);
    store.emit("problem", { text: "Password changed." });
    renewDevice(store.client, notifications);
  };
  return {
    onLogout: async () => {
      if (await isAllSent() || await ask({
        title: "Log out?", button: "Log out", text: UNSENT }))
        await logOut();
    },
    onRemove: () => showOwnRemoval(
      store, session, () => session.logOut(farewellCard(session, () => showEntry({})))),
    onPassword: session.hasPassword
      && (() => showPasswordDialog(store.me, changePassword)),
    onLogoutEverywhere: async () => {
      const wanted = await ask({
        title: "Log out everywhere?", button: "Log out",
        text: `You have to log in again on all your devices. ${
          await isAllSent() ? "" : UNSENT}`,
      });
      if (wanted)
        await store.attempt(() => session.logOutEverywhere());
    },
  };
}

function showConversations(remembered) {
  const written = new Written(remembered.user);
  const client = makeClient(remembered, written);
  findNodes().then(() => client.setUrl(socketUrls())); // the cached page must not wait
  client.on("ready", () => hideUseless(client.commands));
  client.on("ready", () => { nodes.current = baseOf(client.url); });
  const waitingFiles = new WaitingFiles(fileStorageOf(remembered.user));
  const store = new Store(client, { written, waitingFiles });
  const ended = new AbortController();
  const notifications = new Notifications(client);
  const alerts = new Alerts(store, notifications, ended.signal);
  const session = new Session(remembered, client, { onEnd: (expired, farewell) => {
    ended.abort();
    client.cache.erase();
    // The next user of this browser must not get notifications about this
    // user's messages.
    notifications.turnOff().catch(() => {});
    if (!expired) {
      written.forget();
      forgetFilesOf(remembered.user);
      forgetAddress();
    }
    if (farewell)
      show(farewell);
    else
      showEntry({ expired: expired ? remembered : null });
  } });
  followSession({ onLogOut: () => session.followOut() }, ended.signal);
  followEntryLinks(ended.signal);
  client.on("ready", () => showResetNotice(client.hello.password_reset));
  followDevice(store, client, written, ended.signal);
  if (isAtAdminPage()) {
    show(...adminPage(store, session, ended.signal));
    return client.connect();
  }
  renewDevice(client, notifications);
  const goTo = ({ conv }) => {
    location.hash = hashOf(conv);
  };
  const dialog = new NewConversation(store, {
    onCreated: goTo, operate: (...request) => operatorRequest(session.token, ...request) });
  welcomeNewcomer(store, goTo);
  const contacts = new ContactsDialog(store, { onTalk: goTo });
  const onNew = options => dialog.open(options);
  store.on("person", user => showCard(store, user, goTo));
  const group = new GroupDialog(store, {
    onLeft: () => { location.hash = "#/"; } });
  const { onLogout, ...account } = accountActions(store, session, notifications, written);
  let lastConv = null; // the one that the settings have replaced
  const settings = settingsPage(store, { alerts, ...account,
    isOpen: () => location.hash === SETTINGS,
    onBack: () => { location.hash = lastConv ? hashOf(lastConv) : "#/"; } });
  const sidebar = sidebarView(store, {
    user: remembered.user, onNew, onContacts: () => contacts.open(),
    onTalk: goTo, signal: ended.signal,
    onLogout, onSettings: () => {
      lastConv = store.openConv;
      location.hash = SETTINGS;
    } });
  const chat = chatView(store, {
    written, bell: levelButton(store, alerts),
    onNew, onMembers: () => group.open(),
    onBack: () => { location.hash = "#/"; },
  });
  const banner = bannerView(store);
  const shell = h("main", { class: "shell" },
    h("h1", { class: "visually-hidden" }, "Caucus"),
    sidebar.element, settings.element, chat.element);
  store.on("change", () => {
    if (ended.signal.aborted)
      return;
    shell.classList.toggle("in-chat", store.openConv !== null || location.hash === SETTINGS);
    shell.classList.toggle("offline", store.connection.state !== "online");
    for (const view of [banner, sidebar, settings, chat]) // the chat needs its place first
      view.draw();
    setTitle(store);
  });
  followKeys(store, { list: sidebar.list, onOpen: goTo }, ended.signal);
  written.follow({
    onGone: cid => client.outbox.get(cid) && client.discard(cid),
    onDraft: conv => chat.redrawDraft(conv) }, ended.signal);
  show(banner.element, notificationOffer(store, alerts, ended.signal), shell,
       toastView(store), announcer(store));
  followAddress(store, ended.signal);
  client.connect();
}

async function start() {
  finishLogout();
  // A link needs a request of its own, and the first view may take only five.
  if (!rememberedSession() && !entryLinkIn(location.hash))
    await findNodes();
  showEntry({ session: rememberedSession() });
  showOfflineNotice();
  installWorker();
}

start(); // an `await` here would make the bundler split this script
