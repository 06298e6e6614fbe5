// The avatar of a person (round) or a group (square).

import { h } from "./dom.js";
import { hueOf, initialsOf, nameOf } from "./format.js";

/** `status`: the presence that the dot shows; undefined for no dot. `id`
 * chooses the colour. */
export function avatar(name, { shape = "person", size = "", status,
                               id = name } = {}) {
  return h("span", {
    class: `avatar ${shape} hue-${hueOf(id)} ${size}`, "aria-hidden": "true",
  }, h("span", { class: "initials", "data-letters": initialsOf(name) }),
     status && h("span", { class: `dot ${status}` }));
}

/** A person keeps their colour when their name changes. */
export function personAvatar(user, store, options = {}) {
  return avatar(store.profiles.bareNameOf(user), { ...options, id: user });
}

export function avatarOf(conversation, store, size = "") {
  const name = nameOf(conversation);
  if (!conversation.peer)
    return avatar(name, { shape: "group", size });
  const status = store.presenceOf(conversation.peer)?.status;
  return personAvatar(conversation.peer, store, { size, status });
}
