// The open conversation: its header, its pinned messages, its
// messages, the composer, and the open thread.

import { t, tn } from "../i18n/i18n.js";
import { aloneBar } from "../invites/first_steps.js";
import { blockedBar } from "../moderation/blocked_bar.js";
import { newRepliesBar } from "../reading/new_replies.js";
import { ThreadPanel } from "../reading/thread_panel.js";
import { Timeline } from "../reading/timeline.js";
import { ConversationSearch } from "../search/conversation_search.js";
import { statusBadge, statusOf } from "../status/status.js";
import { avatarOf } from "../ui/avatar.js";
import { textButton } from "../ui/dialog.js";
import { h, icon, iconButton } from "../ui/dom.js";
import { membersText, presenceText, textOf, typingText } from "../ui/format.js";
import { logo } from "../ui/logo.js";
import { plainTopic } from "../ui/markdown.js";
import { Composer, sentBelowText } from "./composer.js";
import { missingView } from "./missing.js";
import { pinsView } from "./pins.js";
import { isPrivateGroup, privateMark } from "../ui/private_mark.js";

function subtitleOf(one, store) {
  const typing = typingText(store.typingIn(one.conv), one.kind);
  if (typing) return { text: `${typing}…`, live: true };
  if (one.peer === store.me) return { text: t("Notes and files for yourself") };
  if (one.kind === "direct")
    return {
      text: presenceText(store.presenceOf(one.peer, { withLastSeen: true }), store.client.nodeTime()),
      live: store.presenceOf(one.peer)?.status === "online",
    };
  if (one.topic) return { text: plainTopic(one) };
  const members = [...(store.membersOf(one.conv)?.keys() ?? [])];
  const online = members.filter(user => store.presenceOf(user)?.status === "online").length;
  return {
    text:
      online === 0
        ? membersText(one.members)
        : tn("{count} member, {online} online", "{count} members, {online} online", one.members, { online }),
  };
}

function emptyView(startButton) {
  return h(
    "div",
    { class: "empty" },
    logo(72),
    h("h2", {}, t("Your conversations")),
    h("p", {}, t("Select a conversation to start messaging.")),
    startButton,
  );
}

/** Builds the conversation pane. Returns {element, draw, redrawDraft(key)}. */
export function chatView(store, { written, bell, onNew, onBack, onMembers }) {
  const onSent = () =>
    store.current?.unread > 0 && !list.isAtEnd ? store.emit("problem", { text: sentBelowText() }) : list.goToNewest();
  const composer = new Composer(store, { written, onLeave: () => list.focus(), onSent });
  const list = new Timeline(store, composer);
  const thread = new ThreadPanel(store, {
    written,
    onClosed: () => list.focus(),
  });
  const pins = pinsView(store);
  const replies = newRepliesBar(store);
  const alone = aloneBar(store);
  const blocked = blockedBar(store);
  const onClick = () => (store.current?.peer ? store.showUser(store.current.peer) : store.current && onMembers());
  const face = h("button", { type: "button", class: "chat-face", onClick, title: t("Details") });
  const title = h("h2", { class: "chat-title" });
  const lock = privateMark();
  const subtitle = h("p", { class: "chat-subtitle", role: "status" });
  const search = new ConversationSearch(store);
  const find = iconButton("search", t("Find messages and files"), () => search.open());
  const meet = iconButton("video", t("Start a meeting"), () => {
    const conv = store.openConv;
    store.attempt(async () => (await import("../meetings/start.js")).offerMeeting(store, conv, onSent));
  });
  const users = iconButton("people", t("Group info"), onMembers);
  const contact = iconButton("contacts", t("Add to contacts"), () =>
    store.attempt(() => store.toggleContact(store.current.peer)),
  );
  const opening = h("div", { class: "opening" });
  const chat = h(
    "section",
    { class: "chat", "aria-label": t("Conversation") },
    h(
      "header",
      { class: "chat-head" },
      iconButton("back", t("Back to the list"), onBack, { class: "icon-button back" }),
      face,
      h("div", { class: "chat-names", onClick }, h("div", { class: "chat-title-row" }, title, lock), subtitle),
      meet,
      find,
      bell,
      contact,
      users,
    ),
    alone.element,
    pins.element,
    replies.element,
    list.element,
    opening,
    composer.element,
    blocked.element,
  );
  composer.acceptFilesIn(chat);
  const start = textButton(t("New conversation"), onNew, "primary");
  const empty = emptyView(start);
  const missing = missingView(store, onBack);
  const element = h("div", { class: "main" }, empty, missing.element, chat, thread.element);
  let drawnFace = "";

  function drawHead(one) {
    const status = store.presenceOf(one.peer)?.status;
    const customStatus = one.peer !== store.me ? statusOf(store, one.peer) : undefined;
    const version = JSON.stringify([one.conv, store.titleOf(one), status, customStatus]);
    if (version !== drawnFace) {
      face.replaceChildren(avatarOf(one, store));
      title.parentNode.replaceChildren(title, lock, statusBadge(customStatus, true));
    }
    drawnFace = version;
    title.textContent = store.titleOf(one);
    lock.hidden = !isPrivateGroup(one);
    const { text, live } = subtitleOf(one, store);
    if (subtitle.textContent !== text) subtitle.textContent = text;
    subtitle.classList.toggle("live", live === true);
    find.hidden = !store.client.hello.search;
    users.hidden = one.kind === "direct";
    if (one.kind === "direct") store.wantContacts();
    contact.hidden = one.kind !== "direct" || one.peer === store.me || !store.contacts.loaded || !store.may("find");
    contact.ariaPressed = String(store.contacts.has(one.peer));
  }

  /** Shows the title, the queued messages and the composer of a conversation that is being created or joined. */
  function drawOpening() {
    title.textContent = store.openingTitle;
    subtitle.textContent = t("Loading…");
    subtitle.classList.remove("live");
    blocked.element.hidden = true;
    opening.replaceChildren(
      ...store.client.outbox.of(store.openConv).map(entry => h("p", { dir: "auto" }, textOf(entry), icon("clock"))),
    );
    composer.open(store.openConv);
  }

  function draw() {
    const one = store.current;
    const isOpening = store.openingTitle !== undefined;
    chat.hidden = !one && !isOpening;
    chat.classList.toggle("is-opening", isOpening);
    empty.hidden = store.openConv !== null;
    start.hidden = !store.may("start");
    missing.draw(chat.hidden ? store.openConv : null);
    thread.draw();
    if (isOpening) drawOpening();
    if (!one) return;
    drawHead(one);
    alone.draw();
    blocked.draw();
    meet.hidden = !store.client.hello.call_url || !blocked.element.hidden || one.peer === store.me;
    pins.draw();
    replies.draw();
    composer.open(one.conv);
    list.draw();
  }
  return {
    element,
    draw,
    redrawDraft: key => {
      composer.redrawDraft(key);
      thread.composer.redrawDraft(key);
    },
  };
}
