// Starts the page. Shows the login form or the conversations, opens
// the conversation in the address (`#/c/CONV`).

import { follow_session, remembered_session } from "./api.js";
import { CaucusClient } from "./caucus.js";
import { follow_device } from "./device.js";
import { hide_useless } from "./hidden.js";
import { Notifications } from "./notifications.js";
import { BASE } from "./place.js";
import { Session } from "./session.js";
import { Store } from "./store.js";
import { ask } from "./ui/ask.js";
import { h } from "./ui/dom.js";
import { name_of } from "./ui/format.js";
import { conv_of } from "./ui/names.js";
import { announcer } from "./views/announcer.js";
import { banner_view } from "./views/banner.js";
import { chat_view } from "./views/chat.js";
import { ContactsDialog } from "./views/contacts.js";
import { GroupDialog } from "./views/group.js";
import { invitation_of, login_view } from "./views/login.js";
import { NewConversation } from "./views/new_conversation.js";
import { PasswordDialog } from "./views/password.js";
import { sidebar_view } from "./views/sidebar.js";
import { toast_view } from "./views/toast.js";
import { Written } from "./written.js";

/** If more entries than this are missing, the client skips them. They are
 * loaded when the user scrolls up. */
const LONGEST_HOLE = 500;
const EXPIRED = "Your session has ended. Please log in again.";
const UNSENT = "Your drafts and unsent messages will be deleted.";

function show(...elements) {
  document.getElementById("app").replaceChildren(...elements);
}

function conv_of_address() {
  return conv_of(location.hash);
}

function forget_address() {
  history.replaceState(null, "", `${BASE}/`);
}

/** Shows the login form. `expired`: the user whose session has ended, if any.
 * The address stays as it is, so that a link to a group still works after
 * login. */
function show_door(expired = null) {
  document.title = "Caucus";
  const inside = new AbortController();
  const { signal } = inside;
  const on_session = session => {
    if (signal.aborted)
      return; // another tab's session is in use already
    inside.abort();
    // The next user must not see what the previous one had open.
    if (conv_of_address() === null || (expired && expired !== session.user))
      forget_address();
    show_conversations(session);
  };
  // After an expired session, use the next one that another tab gets.
  if (expired)
    follow_session({ on_session }, signal);
  const draw = () => show(login_view({
    notice: expired ? EXPIRED : "", user: expired ?? "", on_session,
    invitation: invitation_of(location.hash) }));
  addEventListener("hashchange", () => invitation_of(location.hash) && draw(),
                   { signal });
  draw();
}

function make_client(session, written) {
  return new CaucusClient({
    url: `${BASE.replace(/^http/, "ws")}/ws`, token: session.token,
    device: "web", outbox_store: written, longest_hole: LONGEST_HOLE,
    // Other origins are closed to this page, and do not have its session.
    roams: false,
  });
}

function set_title(store) {
  const unread = store.total_unread;
  const name = store.current ? `${name_of(store.current)} · Caucus` : "Caucus";
  document.title = unread > 0 ? `(${unread}) ${name}` : name;
}

/** The actions of the account menu. */
function account_actions(store, session, password, notifications, written) {
  const log_out = async () => {
    await notifications.turn_off().catch(() => {});
    session.log_out();
  };
  return {
    on_notifications: () => store.attempt(async () => {
      const on = await notifications.toggle();
      store.emit("problem", {
        text: `Notifications on this device are ${on ? "on" : "off"}.` });
    }),
    on_logout: async () => {
      if (written.is_empty || await ask({
        title: "Log out?", button: "Log out", text: UNSENT }))
        await log_out();
    },
    on_password: () => password.open(store.me ?? ""),
    on_logout_everywhere: async () => {
      const wanted = await ask({
        title: "Log out everywhere?", button: "Log out",
        text: `You have to log in again on all your devices. ${
          written.is_empty ? "" : UNSENT}`,
      });
      if (wanted)
        await store.attempt(() => session.log_out_everywhere());
    },
  };
}

function show_conversations(remembered) {
  const written = new Written(remembered.user);
  const client = make_client(remembered, written);
  client.on("ready", () => hide_useless(client.commands));
  const store = new Store(client);
  const ended = new AbortController();
  const notifications = new Notifications(client);
  const session = new Session(remembered, client, { on_end: expired => {
    ended.abort();
    // The next user of this browser must not get notifications about this
    // user's messages.
    notifications.turn_off().catch(() => {});
    if (!expired) {
      written.forget();
      forget_address();
    }
    show_door(expired ? remembered.user : null);
  } });
  follow_session({ on_log_out: () => session.follow_out() }, ended.signal);
  const renew_device = () => {
    const off = client.on("ready", () => { // with the newest token
      off();
      notifications.keep_on().catch(() => {}); // retried at the next page load
    });
  };
  const password = new PasswordDialog({
    change: (...both) => session.change_password(...both),
    on_changed: () => {
      store.emit("problem", { text: "Password changed." });
      renew_device();
    },
  });
  renew_device();
  const go_to = ({ conv }) => {
    location.hash = `#/c/${encodeURIComponent(conv)}`;
  };
  const dialog = new NewConversation(store, { on_created: go_to });
  const contacts = new ContactsDialog(store, { on_talk: go_to });
  const on_new = () => dialog.open();
  const group = new GroupDialog(store, {
    on_left: () => { location.hash = "#/"; } });
  const sidebar = sidebar_view(store, {
    user: remembered.user, on_new, on_contacts: () => contacts.open(),
    ...account_actions(store, session, password, notifications, written) });
  const chat = chat_view(store, {
    written,
    on_new, on_members: () => group.open(),
    on_back: () => { location.hash = "#/"; },
  });
  const banner = banner_view(store);
  const shell = h("div", { class: "shell" }, sidebar.element, chat.element);
  store.on("change", () => {
    if (ended.signal.aborted)
      return;
    shell.classList.toggle("in-chat", store.open_conv !== null);
    shell.classList.toggle("offline", store.connection.state !== "online");
    for (const view of [banner, sidebar, chat])
      view.draw();
    set_title(store);
  });
  follow_device(store, client, written, ended.signal);
  addEventListener("hashchange", () => store.open(conv_of_address()),
                   { signal: ended.signal });
  written.follow({
    on_gone: cid => client.outbox.get(cid) && client.discard(cid),
    on_draft: conv => chat.redraw_draft(conv) }, ended.signal);
  show(banner.element, shell, dialog.element, contacts.element, group.element,
       password.element, toast_view(store), announcer(store));
  store.open(conv_of_address());
  client.connect();
}

const session = remembered_session();
if (session)
  show_conversations(session);
else
  show_door();
