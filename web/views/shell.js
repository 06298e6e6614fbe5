// Assembles the sidebar, the conversation pane and their dialogs, for both the standalone and the embedded chat.

import { followKeys } from "../keyboard/shortcuts.js";
import { showCard } from "../users/card.js";
import { threadsPane } from "../threads/loader.js";
import { h } from "../ui/dom.js";
import { announcer } from "./announcer.js";
import { bannerView } from "./banner.js";
import { chatView } from "./chat.js";
import { NewConversation } from "./new_conversation.js";
import { sidebarView } from "./sidebar.js";
import { toastView } from "./toast.js";
import { unsentBar } from "./unsent_bar.js";

/**
 * The maximum number of missed events that the SDK fetches for one conversation. If more are missing, it skips them,
 * and they load when the user scrolls up.
 */
export const LONGEST_HOLE = 500;

/** Returns a function that opens the contacts dialog. Its code is loaded on first use. */
function contactsOpener(store, signal) {
  let dialog = null;
  return () =>
    store.attempt(async () => {
      const { ContactsDialog } = await import("./contacts.js");
      if (!signal.aborted) (dialog ??= new ContactsDialog(store)).open();
    });
}

/** Builds the sidebar, with the dialogs and shortcuts that open other conversations. */
function inboxView(store, { account, operate, signal }) {
  const onTalk = ({ conv }) => store.goTo(conv);
  const dialog = new NewConversation(store, { onCreated: onTalk, operate });
  const onNew = options => dialog.open(options);
  const sidebar = sidebarView(store, {
    account,
    onNew,
    onContacts: contactsOpener(store, signal),
    onTalk,
    signal,
  });
  followKeys(store, { list: sidebar.list, onOpen: onTalk, onSearch: sidebar.search }, signal);
  return { ...sidebar, onNew, onTalk };
}

/** Returns a function that opens the current group's details. Their code is loaded on first use. */
function groupDialogOpener(store, { onLeft, signal }) {
  let dialog = null;
  let isLoading = false;
  return async () => {
    if (dialog) return dialog.open();
    if (isLoading) return;
    isLoading = true;
    const conv = store.openConv;
    await store.attempt(async () => {
      const { GroupDialog } = await import("./group.js");
      dialog = new GroupDialog(store, { onLeft });
      if (!signal.aborted && store.openConv === conv) dialog.open();
    });
    isLoading = false;
  };
}

/**
 * Returns the children of #app, and keeps them rendered until `signal` aborts. `isAlone` omits the sidebar. Only the
 * standalone web client passes `account`, `bell`, `offer` and `settings`.
 */
export function shellView(store, { title, written, signal, isAlone, bell, offer, settings, ...more }) {
  const { client } = store;
  const inbox = isAlone ? null : inboxView(store, { ...more, signal });
  const onBack = () => store.emit("navigate", "#/");
  const chat = chatView(store, {
    written,
    bell,
    onNew: inbox?.onNew,
    onMembers: groupDialogOpener(store, { onLeft: onBack, signal }),
    onBack,
  });
  const banner = bannerView(store);
  const panes = [inbox, settings, inbox && threadsPane(store), chat].filter(Boolean);
  const shell = h(
    "main",
    { class: isAlone ? "shell alone" : "shell" },
    h("h1", { class: "visually-hidden" }, title),
    panes.map(pane => pane.element),
  );
  store.on("person", user => showCard(store, user, inbox?.onTalk));
  store.on("change", () => {
    if (signal.aborted) return;
    shell.classList.toggle("in-chat", store.openConv !== null || store.showsThreads || settings?.isOpen() === true);
    shell.classList.toggle("offline", store.connection.state !== "online");
    for (const view of [banner, ...panes]) // the chat is last, because it measures the resulting layout
      view.draw();
  });
  written.follow(
    {
      onGone: cid => client.outbox.get(cid) && client.discard(cid),
      onDraft: conv => chat.redrawDraft(conv),
      onChanges: () => store.changes.reload(),
    },
    signal,
  );
  return [banner.element, offer, unsentBar(store), shell, toastView(store), announcer(store)].filter(Boolean);
}
