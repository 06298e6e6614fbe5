// The open conversation: its header, its pinned messages, its
// messages and the composer.

import { avatarOf } from "../ui/avatar.js";
import { h, iconButton } from "../ui/dom.js";
import { nameOf, presenceText, typingText } from "../ui/format.js";
import { Composer } from "./composer.js";
import { MessageList } from "./message_list.js";
import { missingView } from "./missing.js";
import { pinsView } from "./pins.js";

function subtitleOf(one, store) {
  const typing = typingText(store.typingIn(one.conv), one.kind);
  if (typing)
    return { text: `${typing}…`, live: true };
  if (one.kind === "direct")
    return { text: presenceText(store.presenceOf(one.peer),
                                store.client.nodeTime()),
             live: store.presenceOf(one.peer)?.status === "online" };
  const members = [...store.membersOf(one.conv)?.keys() ?? []];
  const online = members.filter(
    user => store.presenceOf(user)?.status === "online").length;
  const count = `${one.members} member${one.members === 1 ? "" : "s"}`;
  return { text: online > 0 ? `${count}, ${online} online` : count };
}

function emptyView(onNew) {
  return h("div", { class: "empty" },
    h("img", { src: "favicon.svg", alt: "", width: 72, height: 72 }),
    h("h2", {}, "Your conversations"),
    h("p", {}, "Pick one on the left, or start a new one."),
    h("button", { type: "button", class: "primary", onClick: onNew },
      "New conversation"));
}

/** Returns {element, draw, redrawDraft(conv)}. */
export function chatView(store, { written, onNew, onBack, onMembers }) {
  const composer = new Composer(store, {
    written, onSent: () => list.follow() });
  const list = new MessageList(store, {
    onEdit: message => composer.edit(message),
    onTakeBack: entry => {
      composer.takeBack(entry);
      store.client.discard(entry.cid);
    } });
  const pins = pinsView(store);
  const face = h("span");
  const title = h("h2", { class: "chat-title" });
  const subtitle = h("p", { class: "chat-subtitle", role: "status" });
  const people = iconButton("people", "Group and members", onMembers);
  const contact = iconButton("star", "Keep as a contact", () => store.attempt(
    () => store.toggleContact(store.current.peer)));
  const chat = h("section", { class: "chat", "aria-label": "Conversation" },
    h("header", { class: "chat-head" },
      iconButton("back", "Back to the list", onBack,
                 { class: "icon-button back" }),
      face, h("div", { class: "chat-names" }, title, subtitle), contact,
      people),
    pins.element, list.element, composer.element);
  const empty = emptyView(onNew);
  const missing = missingView(store, onBack);
  const element = h("main", { class: "main" }, empty, missing.element, chat);
  let drawnFace = "";

  function drawHead(one) {
    const status = store.presenceOf(one.peer)?.status;
    const version = [one.conv, nameOf(one), status].join("\n");
    if (version !== drawnFace)
      face.replaceChildren(avatarOf(one, store));
    drawnFace = version;
    title.textContent = nameOf(one);
    const { text, live } = subtitleOf(one, store);
    if (subtitle.textContent !== text)
      subtitle.textContent = text;
    subtitle.classList.toggle("live", live === true);
    people.hidden = one.kind === "direct";
    contact.hidden = one.kind !== "direct" || !store.contacts.loaded;
    contact.ariaPressed = String(store.contacts.has(one.peer));
  }

  function draw() {
    const one = store.current;
    chat.hidden = !one;
    empty.hidden = store.openConv !== null;
    missing.draw(one === null ? store.openConv : null);
    if (!one)
      return;
    drawHead(one);
    pins.draw();
    composer.open(one.conv);
    list.draw();
  }
  return { element, draw,
           redrawDraft: conv => composer.redrawDraft(conv) };
}
