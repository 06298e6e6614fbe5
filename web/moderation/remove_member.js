// How a group's admin removes somebody, also one who has left in the meantime.

import { t } from "../i18n/i18n.js";
import { ask } from "../ui/ask.js";

/** The server's admins may do in every group what its owner may do. */
export function actingRole({ role }, client) {
  return client.hello.role === "admin" ? "owner" : role;
}

/** Whether the user may mute or remove somebody with this role. The rules are
 * in docs/reference/operations.md. */
export function outranks(group, client, role = "member") {
  const mine = actingRole(group, client);
  return !group.mutedUntil && (mine === "owner" || (mine === "admin" && role === "member"));
}

/** Asks first. Returns whether the user has agreed. */
export async function removeMember({ client, profiles }, conv, user) {
  const name = profiles.nameOf(user);
  const isWanted = await ask({
    title: t("Remove {name}?", { name }),
    button: t("Remove"),
    text: t("{name} will not see new messages in this group, and cannot come back until an admin adds them.", {
      name,
    }),
  });
  if (isWanted) await keepOut(client, conv, user);
  return isWanted;
}

/** A group may have no record of an author, such as an imported one. A mute makes it. */
async function keepOut(client, conv, user) {
  try {
    await client.removeMembers(conv, [user]);
  } catch (error) {
    if (error.code !== "not_member") throw error;
    await client.request("conv.mute", { conv, user, until: Math.round(client.nodeTime()) });
    await client.removeMembers(conv, [user]);
  }
}

/** The item for a message's menu, if the user may remove its author. */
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
