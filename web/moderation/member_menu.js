// The menu with which a group's admins change a member's role, time out the member (`conv.mute`) or remove the member.

import { t } from "../i18n/i18n.js";
import { outranks, removeMember } from "./remove_member.js";

export const roleTexts = () => ({ owner: t("Owner"), admin: t("Admin"), member: t("Member") });

const durations = () => [
  [t("Time out for 10 minutes"), 10],
  [t("Time out for 1 hour"), 60],
  [t("Time out for 1 day"), 1440],
  [t("Time out for 1 week"), 10_080],
];

/** Returns the `openMenu` items that the user may use on a member. `change(action)` runs the chosen action. */
export function memberMenuItems(store, group, { user, role, isMuted }, change) {
  const { client } = store;
  const { conv } = group;
  const item = (icon, label, action) => ({ icon, label, run: () => change(action) });
  const roles = Object.entries(roleTexts()).map(([value, label]) => ({
    ...item("person", label, () => client.setRole(conv, [user], value)),
    checked: value === role,
  }));
  const timeouts = durations().map(([label, minutes]) =>
    item("clock", label, () => client.mute(conv, user, Math.round(client.nodeTime()) + minutes * 60_000)),
  );
  if (isMuted) timeouts.unshift(item("close", t("End timeout"), () => client.mute(conv, user, 0)));
  const governs = user !== store.me && outranks(group, client, role);
  return [
    outranks(group, client, "owner") && roles,
    governs && client.knows("conv.mute") && timeouts,
    governs && [item("block", t("Remove from group"), () => removeMember(store, conv, user))],
  ]
    .flatMap(items => (items ? ["-", ...items] : []))
    .slice(1);
}
