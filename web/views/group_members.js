// The members of a group as rows: their presence, their roles, and
// what the user may change.

import { muteButton } from "../moderation/mute_button.js";
import { outranks, removeMember } from "../moderation/remove_member.js";
import { personAvatar } from "../ui/avatar.js";
import { h, iconButton, reconcile } from "../ui/dom.js";
import { presenceText, shortTimeOf } from "../ui/format.js";

const ROLES = { owner: "Owner", admin: "Admin", member: "Member" };

function rolePicker(person, role, onRole) {
  return h("select", {
    class: "role-picker", "aria-label": `Role of ${person}`,
    onChange: event => onRole(event.target.value, event.target),
  }, Object.entries(ROLES).map(([value, name]) =>
    h("option", { value, selected: value === role }, name)));
}

/** Returns {element, draw}. `attempt(action)` runs an action and shows its error. */
export function groupMembers(store, attempt) {
  const element = h("ul", { class: "people", "aria-label": "Members" });

  async function give(conv, user, role, picker, before) {
    const done = await attempt(() => store.client.setRole(conv, [user], role));
    if (!done)
      picker.value = before;
  }

  function rowOf(group, user, { role, mutedUntil }) {
    const { conv, role: mine } = group;
    const name = store.profiles.nameOf(user);
    const own = user === store.me;
    const presence = store.presenceOf(user, { withLastSeen: true });
    const isMuted = mutedUntil > store.client.nodeTime();
    const text = isMuted ? `Muted until ${shortTimeOf(mutedUntil)}`
      : presenceText(presence, store.client.nodeTime());
    const governs = !own && outranks(group, role);
    const mute = until => attempt(() => store.client.mute(conv, user, until));
    const build = () => h("li", { "data-user": user },
      h("button", { type: "button", class: "talk",
                    onClick: () => store.showPerson(user) },
        personAvatar(user, store, { status: presence?.status }),
        h("span", { class: "person-text" },
          h("strong", {}, own ? `${store.profiles.bareNameOf(user)} (you)` : name),
          h("span", {}, text))),
      outranks(group, "owner")
        ? rolePicker(name, role, (wanted, picker) =>
          give(conv, user, wanted, picker, role))
        : role !== "member" && h("span", { class: "role" }, ROLES[role]),
      governs && store.client.knows("conv.mute")
        && muteButton(store.client, { name, isMuted, mute }),
      governs && iconButton("close", `Remove ${name}`,
        () => attempt(() => removeMember(store, conv, user))));
    return { key: user, build,
             version: [name, role, mine, group.mutedUntil, presence?.status, text].join("\n") };
  }

  function draw(one) {
    const members = [...store.membersOf(one.conv) ?? []];
    reconcile(element, members.map(
      ([user, member]) => rowOf(one, user, member)));
  }

  return { element, draw };
}
