// Lets a group admin remove and ban a user, even one who has already left.

import { t } from "../i18n/i18n.js";
import { ask } from "../ui/ask.js";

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
export async function removeMember({ client, profiles }, conv, user) {
  const name = profiles.nameOf(user);
  const isWanted = await ask({
    title: t("Remove {name}?", { name }),
    button: t("Remove"),
    text: t(
      "{name} will not see new messages in this group, and cannot come back until an admin unbans or adds them.",
      {
        name,
      },
    ),
  });
  if (isWanted) await banMember(client, conv, user);
  return isWanted;
}

/**
 * Removes and bans a user. That requires a member record, which the author of an imported message may lack. In that
 * case, a mute that expires immediately (`conv.mute`) creates the record first.
 */
async function banMember(client, conv, user) {
  try {
    await client.removeMembers(conv, [user]);
  } catch (error) {
    if (error.code !== "not_member") throw error;
    await client.request("conv.mute", { conv, user, until: Math.round(client.nodeTime()) });
    await client.removeMembers(conv, [user]);
  }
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
