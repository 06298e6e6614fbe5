// The list in which a group's admins see and lift bans.

import { t } from "../i18n/i18n.js";
import { userAvatar } from "../ui/avatar.js";
import { textButton } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { shortTimeOf } from "../ui/format.js";
import { PagedList, recordText } from "../ui/paged_list.js";

/** Returns a tab for `tabbedPanels`. Call its `draw()` when the store changes. */
export function bansTab(store, conv) {
  const { client, profiles } = store;
  const isCurrent = ({ user, name }) => name === profiles.nameOf(user);
  const withName = ban => (isCurrent(ban) ? ban : { ...ban, name: profiles.nameOf(ban.user) });

  async function unban(user) {
    await client.unban(conv, user);
    list.update(bans => bans.filter(ban => ban.user !== user));
  }

  function rowOf({ user, name, removed, muted_until }) {
    const button = textButton(t("Unban"), () => list.attempt(() => unban(user)));
    button.setAttribute("aria-label", t("Unban {name}", { name }));
    const timeout = muted_until && t("Timed out until {time}", { time: shortTimeOf(muted_until) });
    return h("li", {}, userAvatar(user, store), recordText(name, removed && t("Removed by an admin"), timeout), button);
  }

  const list = new PagedList({
    label: t("Banned users"),
    empty: t("No banned users."),
    rowOf,
    load: async after => {
      const { bans, next } = await client.bans(conv, { after });
      return { items: bans.map(withName), next };
    },
  });
  const hint = t("Banned users cannot join this group. Unbanning does not add them back.");
  return {
    label: t("Banned"),
    element: h("div", {}, h("p", { class: "hint" }, hint), list.element),
    onOpen: () => list.reload(),
    draw: () => list.items.every(isCurrent) || list.update(bans => bans.map(withName)),
  };
}
