// Shows who has read a message.

import { isLargeGroup } from "../client/conversation.js";
import { t } from "../i18n/i18n.js";
import { userAvatar } from "../ui/avatar.js";
import { h } from "../ui/dom.js";
import { openPopover } from "../ui/menu.js";
import { PagedList } from "../ui/paged_list.js";

/** The server's maximum page size for `conv.members`. */
const PAGE = 100;

function userRow(user, store) {
  return h("li", {}, userAvatar(user, store, { size: "tiny" }), h("bdi", {}, store.profiles.nameOf(user)));
}

function userList(title, users, store) {
  return users.length === 0
    ? []
    : [
        h("h2", {}, title),
        h(
          "ul",
          { "aria-label": title },
          users.map(user => userRow(user, store)),
        ),
      ];
}

/** Groups of over 100 members send no receipt events, so read positions are fetched from the paginated member list. */
function pagedReaders(seq, store) {
  const { client, profiles, me, openConv } = store;
  const list = new PagedList({
    label: t("Read by"),
    empty: t("Nobody yet."),
    rowOf: user => userRow(user, store),
    load: async after => {
      const { members, next } = await client.members(openConv, { after, limit: PAGE });
      const items = members.filter(({ user, read }) => user !== me && read >= seq).map(({ user }) => user);
      await profiles.load(items);
      return { items, next };
    },
  });
  list.reload();
  return [h("h2", {}, t("Read by")), list.element];
}

function knownReaders(seq, store) {
  const { receipts } = store;
  const others = [...(receipts?.keys() ?? [])].filter(user => user !== store.me);
  const hasRead = user => receipts.get(user).read >= seq;
  if (others.length === 0) return [h("p", {}, receipts ? t("Nobody else is here.") : t("Loading…"))];
  return [
    ...userList(t("Read by"), others.filter(hasRead), store),
    ...userList(
      t("Not read yet"),
      others.filter(user => !hasRead(user)),
      store,
    ),
  ];
}

/** Opens the read receipts popover at `anchor`. It updates live, except in groups of over 100 members. */
export function showReaders(anchor, seq, store) {
  const element = h("div", {
    class: "menu readers",
    role: "dialog",
    tabindex: 0,
    "aria-label": t("Read receipts"),
  });
  if (isLargeGroup(store.current)) {
    element.append(...pagedReaders(seq, store));
  } else {
    const draw = () => element.replaceChildren(...knownReaders(seq, store));
    const stopDrawing = store.on("change", draw);
    element.addEventListener("toggle", ({ newState }) => newState === "closed" && stopDrawing());
    draw();
  }
  openPopover(anchor, element);
  element.focus();
}
