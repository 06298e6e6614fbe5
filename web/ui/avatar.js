// The avatar of a person (round) or a group (square).

import { h } from "./dom.js";
import { hueOf, initialsOf, nameOf } from "./format.js";

/** `status`: the presence that the dot shows; undefined for no dot. */
export function avatar(name, { shape = "person", size = "", status } = {}) {
  return h("span", {
    class: `avatar ${shape} hue-${hueOf(name)} ${size}`, "aria-hidden": "true",
  }, h("span", { class: "initials" }, initialsOf(name)),
     status && h("span", { class: `dot ${status}` }));
}

export function avatarOf(conversation, store, size = "") {
  const name = nameOf(conversation);
  if (conversation.kind !== "direct")
    return avatar(name, { shape: "group", size });
  const status = store.presenceOf(conversation.peer)?.status;
  return avatar(name, { size, status });
}
