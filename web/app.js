// Starts the page. Shows the login form or the conversations, opens
// the conversation in the address (`#/c/CONV`).

import { followSession, rememberedSession } from "./api.js";
import { CaucusClient } from "./caucus.js";
import { baseOf } from "./client/account.js";
import { followDevice } from "./device.js";
import { hideUseless } from "./hidden.js";
import { findNodes, socketUrls, useNode } from "./nodes.js";
import { Notifications } from "./notifications.js";
import { BASE } from "./base_url.js";
import { Session } from "./session.js";
import { Store } from "./state/store.js";
import { ask } from "./ui/ask.js";
import { h } from "./ui/dom.js";
import { nameOf } from "./ui/format.js";
import { convOf } from "./ui/names.js";
import { announcer } from "./views/announcer.js";
import { bannerView } from "./views/banner.js";
import { chatView } from "./views/chat.js";
import { ContactsDialog } from "./views/contacts.js";
import { GroupDialog } from "./views/group.js";
import { invitationOf, loginView } from "./views/login.js";
import { NewConversation } from "./views/new_conversation.js";
import { PasswordDialog } from "./views/password.js";
import { sidebarView } from "./views/sidebar.js";
import { toastView } from "./views/toast.js";
import { Written } from "./state/written.js";

/** If more entries than this are missing, the client skips them. They are
 * loaded when the user scrolls up. */
const LONGEST_HOLE = 500;
const EXPIRED = "Your session has ended. Please log in again.";
const UNSENT = "Your drafts and unsent messages will be deleted.";

function show(...elements) {
  document.getElementById("app").replaceChildren(...elements);
}

function convOfAddress() {
  return convOf(location.hash);
}

function forgetAddress() {
  history.replaceState(null, "", `${BASE}/`);
}

/** Shows the login form. `expired`: the user whose session has ended, if any.
 * The address stays as it is, so that a link to a group still works after
 * login. */
function showLogin(expired = null) {
  document.title = "Caucus";
  const inside = new AbortController();
  const { signal } = inside;
  const onSession = session => {
    if (signal.aborted)
      return; // another tab's session is in use already
    inside.abort();
    // The next user must not see what the previous one had open.
    if (convOfAddress() === null || (expired && expired !== session.user))
      forgetAddress();
    showConversations(session);
  };
  // After an expired session, use the next one that another tab gets.
  if (expired)
    followSession({ onSession }, signal);
  const draw = () => show(loginView({
    notice: expired ? EXPIRED : "", user: expired ?? "", onSession,
    invitation: invitationOf(location.hash) }));
  addEventListener("hashchange", () => invitationOf(location.hash) && draw(),
                   { signal });
  draw();
}

function makeClient(session, written) {
  return new CaucusClient({
    url: socketUrls(), token: session.token,
    device: "web", outboxStore: written, longestHole: LONGEST_HOLE,
    // A `goaway` may name a node that this page may not use.
    roams: false,
  });
}

function setTitle(store) {
  const unread = store.totalUnread;
  const name = store.current ? `${nameOf(store.current)} · Caucus` : "Caucus";
  document.title = unread > 0 ? `(${unread}) ${name}` : name;
}

/** The actions of the account menu. */
function accountActions(store, session, password, notifications, written) {
  const logOut = async () => {
    await notifications.turnOff().catch(() => {});
    session.logOut();
  };
  return {
    onNotifications: () => store.attempt(async () => {
      const on = await notifications.toggle();
      store.emit("problem", {
        text: `Notifications on this device are ${on ? "on" : "off"}.` });
    }),
    onLogout: async () => {
      if (written.isEmpty || await ask({
        title: "Log out?", button: "Log out", text: UNSENT }))
        await logOut();
    },
    onPassword: () => password.open(store.me ?? ""),
    onLogoutEverywhere: async () => {
      const wanted = await ask({
        title: "Log out everywhere?", button: "Log out",
        text: `You have to log in again on all your devices. ${
          written.isEmpty ? "" : UNSENT}`,
      });
      if (wanted)
        await store.attempt(() => session.logOutEverywhere());
    },
  };
}

function showConversations(remembered) {
  const written = new Written(remembered.user);
  const client = makeClient(remembered, written);
  client.on("ready", () => hideUseless(client.commands));
  client.on("ready", () => useNode(baseOf(client.url)));
  const store = new Store(client);
  const ended = new AbortController();
  const notifications = new Notifications(client);
  const session = new Session(remembered, client, { onEnd: expired => {
    ended.abort();
    // The next user of this browser must not get notifications about this
    // user's messages.
    notifications.turnOff().catch(() => {});
    if (!expired) {
      written.forget();
      forgetAddress();
    }
    showLogin(expired ? remembered.user : null);
  } });
  followSession({ onLogOut: () => session.followOut() }, ended.signal);
  const renewDevice = () => {
    const off = client.on("ready", () => { // with the newest token
      off();
      notifications.keepOn().catch(() => {}); // retried at the next page load
    });
  };
  const password = new PasswordDialog({
    change: (...both) => session.changePassword(...both),
    onChanged: () => {
      store.emit("problem", { text: "Password changed." });
      renewDevice();
    },
  });
  renewDevice();
  const goTo = ({ conv }) => {
    location.hash = `#/c/${encodeURIComponent(conv)}`;
  };
  const dialog = new NewConversation(store, { onCreated: goTo });
  const contacts = new ContactsDialog(store, { onTalk: goTo });
  const onNew = () => dialog.open();
  const group = new GroupDialog(store, {
    onLeft: () => { location.hash = "#/"; } });
  const sidebar = sidebarView(store, {
    user: remembered.user, onNew, onContacts: () => contacts.open(),
    ...accountActions(store, session, password, notifications, written) });
  const chat = chatView(store, {
    written,
    onNew, onMembers: () => group.open(),
    onBack: () => { location.hash = "#/"; },
  });
  const banner = bannerView(store);
  const shell = h("div", { class: "shell" }, sidebar.element, chat.element);
  store.on("change", () => {
    if (ended.signal.aborted)
      return;
    shell.classList.toggle("in-chat", store.openConv !== null);
    shell.classList.toggle("offline", store.connection.state !== "online");
    for (const view of [banner, sidebar, chat])
      view.draw();
    setTitle(store);
  });
  followDevice(store, client, written, ended.signal);
  addEventListener("hashchange", () => store.open(convOfAddress()),
                   { signal: ended.signal });
  written.follow({
    onGone: cid => client.outbox.get(cid) && client.discard(cid),
    onDraft: conv => chat.redrawDraft(conv) }, ended.signal);
  show(banner.element, shell, dialog.element, contacts.element, group.element,
       password.element, toastView(store), announcer(store));
  store.open(convOfAddress());
  client.connect();
}

await findNodes();
const session = rememberedSession();
if (session)
  showConversations(session);
else
  showLogin();
