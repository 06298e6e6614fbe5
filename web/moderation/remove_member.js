// Lets a group admin remove and ban a user, even one who has already left.

import { t } from "../i18n/i18n.js";

/** Returns the user's effective role in a group. Server admins act as owners, except in a group direct message. */
export function actingRole(group, client) {
  return client.hello.role === "admin" && !group.groupDm ? "owner" : group.role;
}

/** Whether the user may temporarily mute or remove a member with this role. See docs/reference/operations.md. */
export function outranks(group, client, role = "member") {
  const mine = actingRole(group, client);
  return !group.mutedUntil && (mine === "owner" || (mine === "admin" && role === "member"));
}

/** Asks for confirmation, then removes the member. Returns whether the user confirmed. */
export async function removeMember(store, conv, user, { offersDeletion = true } = {}) {
  return (await import("./ban_dialog.js")).askAndBan(store, conv, user, offersDeletion);
}

/** Returns the "Remove from group" menu item, if the user may remove this message's author. */
export function removeAuthorItem({ conv, from, hook }, store) {
  const group = store.client.conversations.get(conv);
  const run = () =>
    store.attempt(async () => {
      if (await removeMember(store, conv, from)) store.emit("problem", { text: t("Removed from this group.") });
    });
  return (
    !hook &&
    from !== store.me &&
    group?.kind === "group" &&
    outranks(group, store.client, store.membersOf(conv)?.get(from)?.role) && {
      icon: "close",
      label: t("Remove from group"),
      run,
    }
  );
}
