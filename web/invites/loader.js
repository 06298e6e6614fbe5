// Decides who can invite, and loads the invite dialog on first use.

import { actingRole } from "../moderation/remove_member.js";

/**
 * Whether making the group public (`open`) lets users join it on their own. Ids that an application's backend chose
 * (prefix `a:`) are guessable, so those groups also need the backend's `public` flag.
 */
export function isJoinable(group) {
  return group.public || !group.conv.startsWith("a:");
}

/**
 * Whether the user can create invite links to this group. The host application controls membership in the embedded
 * chat, and in groups with backend-chosen ids unless they have the `public` flag.
 */
export function mayInviteTo(group, client) {
  const { kind, open } = group;
  return (
    kind === "group" &&
    !group.groupDm &&
    (actingRole(group, client) !== "member" || open) &&
    parent === window &&
    isJoinable(group) &&
    client.knows("invite.create") &&
    (group.rights ?? client.rights).includes("invite")
  );
}

export function showInvites(store, group) {
  store.attempt(async () => {
    (await import("./invites.js")).showInvites(store, group);
  });
}
