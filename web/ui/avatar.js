// Avatars: round for users, square for groups.

import { keepDrawn, linkedImage } from "../files/linked.js";
import { h } from "./dom.js";
import { hueOf, initialsOf, nameOf } from "./format.js";

/** `status` is the presence to show as a dot, if any. `id` determines the background colour. */
function avatar(name, { shape = "person", size = "", status, id = name } = {}) {
  return h(
    "span",
    {
      class: `avatar ${shape} hue-${hueOf(id)} ${size}`,
      "aria-hidden": "true",
    },
    h("span", { class: "initials", "data-letters": initialsOf(name) }),
    status && h("span", { class: `dot ${status}` }),
  );
}

/** Overlays the initials with an image whenever `findId()` returns a file id. */
function withPicture(face, store, findId) {
  let drawnId = null;
  return keepDrawn(face, store, () => {
    const id = findId() || null;
    if (id === drawnId) return;
    drawnId = id;
    face.querySelector("img")?.remove();
    if (id) face.firstChild.after(linkedImage(id, store));
  });
}

/** The colour is derived from the user id, so it survives a change of display name. */
export function userAvatar(user, store, options = {}) {
  const { profiles, blocks } = store;
  return withPicture(
    avatar(profiles.bareNameOf(user), { ...options, id: user }),
    store,
    () => !blocks.has(user) && profiles.get(user).avatar,
  );
}

export function authorAvatar({ from, hook }, store, options) {
  return hook ? avatar(hook, { ...options, shape: "group", id: from }) : userAvatar(from, store, options);
}

/** Only members may load a group's avatar image. Non-members see its initials. */
export function avatarOf(conversation, store, size = "") {
  const others = conversation.groupDm && conversation.participants.filter(user => user !== store.me);
  const name = others ? others.join(" ") : nameOf(conversation);
  if (!conversation.peer)
    return withPicture(
      avatar(name, { shape: "group", size }),
      store,
      () => store.client.conversations.get(conversation.conv)?.avatar,
    );
  const status = store.presenceOf(conversation.peer)?.status;
  return userAvatar(conversation.peer, store, { size, status });
}
