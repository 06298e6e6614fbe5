// Replaces the composer with an explanation when the user cannot post.

import { t } from "../i18n/i18n.js";
import { textButton } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { shortTimeOf } from "../ui/format.js";

/** Returns why the user cannot post in the open conversation, or "" if they can. */
function findReason(store) {
  const { peer, readOnly, role, mutedUntil } = store.current;
  if (store.profiles.get(peer).removed) return t("This account no longer exists.");
  if (store.blocks.has(peer)) return t("You have blocked {title}.", { title: store.titleOf(store.current) });
  if (store.mayHere("send")) return "";
  if (readOnly === "all" || (readOnly === "members" && peer)) return t("This conversation is read-only.");
  if (readOnly === "members" && role === "member") return t("Only admins can post here.");
  return mutedUntil
    ? t("You are timed out until {time}.", { time: shortTimeOf(mutedUntil) })
    : t("You cannot post here.");
}

/** Builds the bar that explains why the user cannot post. Returns {element, draw}. */
export function blockedBar(store) {
  const text = h("span", { role: "status" });
  const unblock = textButton(t("Unblock"), () => store.attempt(() => store.blocks.remove(store.current.peer)));
  const element = h("div", { class: "blocked-bar", hidden: true }, text, unblock);
  function draw() {
    const { peer } = store.current;
    const reason = findReason(store);
    element.hidden = !reason;
    unblock.hidden = !store.blocks.has(peer) || store.profiles.isRemoved(peer);
    if (text.textContent !== reason)
      // Set the text only when it changes, or screen readers would announce it again.
      text.textContent = reason;
  }
  return { element, draw };
}
