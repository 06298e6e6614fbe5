// Renders a user in a suggestion list: avatar, display name and username.

import { isolate, t } from "../i18n/i18n.js";
import { userAvatar } from "../ui/avatar.js";
import { h } from "../ui/dom.js";

/** The label of a bot or a guest, or "". */
export function kindBadge({ bot, guest }) {
  return bot || guest ? h("span", { class: "role" }, bot ? t("bot") : t("Guest")) : "";
}

export function disabledBadge() {
  return h("span", { class: "role disabled" }, t("Disabled"));
}

export function userLabel(user, store) {
  const name = store.profiles.bareNameOf(user);
  const status = store.presenceOf(user)?.status;
  return [
    userAvatar(user, store, { size: "small", status }),
    h("bdi", { class: "person-name" }, name),
    ...(name === user ? [] : [h("span", { class: "person-id" }, isolate(`@${user}`))]),
    kindBadge(store.profiles.get(user)),
    ...(store.profiles.get(user).disabled ? [disabledBadge()] : []),
  ];
}
