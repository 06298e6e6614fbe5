// Decides who can manage incoming webhooks, and loads their dialog on first use.

import { actingRole } from "../moderation/remove_member.js";

/** Always false in the embedded chat, where the host application controls which integrations may post. */
export function mayManageHooks(group, client) {
  return actingRole(group, client) !== "member" && parent === window && client.knows("hook.list");
}

export function showHooks(store, group) {
  store.attempt(async () => {
    (await import("./hooks.js")).showHooks(store, group);
  });
}
