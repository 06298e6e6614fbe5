// Shows who has read a message.

import { personAvatar } from "../ui/avatar.js";
import { h } from "../ui/dom.js";
import { openPopover } from "../ui/menu.js";

/** The node sends no receipts for larger groups. */
const RECEIPTS_MEMBERS_MAX = 100;

/** Map user -> {delivered, read} of the open conversation, if that is known. */
export function receiptsOf(store) {
  const one = store.current;
  return one?.members <= RECEIPTS_MEMBERS_MAX ? store.membersOf(one.conv)
    : undefined;
}

function peopleList(title, users, store) {
  return users.length === 0 ? [] : [
    h("h2", {}, title),
    h("ul", { "aria-label": title }, users.map(user => h("li", {},
      personAvatar(user, store, { size: "tiny" }),
      h("bdi", {}, store.profiles.nameOf(user)))))];
}

function contentOf(seq, store) {
  if (store.current?.members > RECEIPTS_MEMBERS_MAX)
    return [h("p", {}, `Groups of more than ${RECEIPTS_MEMBERS_MAX} people do `
                       + "not show who has read a message.")];
  const receipts = receiptsOf(store);
  const others = [...receipts?.keys() ?? []].filter(user => user !== store.me);
  const hasRead = user => receipts.get(user).read >= seq;
  if (others.length === 0)
    return [h("p", {}, receipts ? "Nobody else is here." : "Loading…")];
  return [...peopleList("Read by", others.filter(hasRead), store),
          ...peopleList("Not read yet", others.filter(user => !hasRead(user)),
                        store)];
}

/** Opens the list at `anchor`. It follows new receipts while it is open. */
export function showReaders(anchor, seq, store) {
  const draw = () => element.replaceChildren(...contentOf(seq, store));
  const stopDrawing = store.on("change", draw);
  const element = h("div", {
    class: "menu readers", role: "dialog", tabindex: 0,
    "aria-label": "Who has read this message",
    onToggle: ({ newState }) => newState === "closed" && stopDrawing(),
  });
  draw();
  openPopover(anchor, element);
  element.focus();
}
