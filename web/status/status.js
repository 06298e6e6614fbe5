// Shows a user's status: an emoji and a text, until an optional end time.

import { h } from "../ui/dom.js";
import { redrawAt } from "./redraw.js";

/** @typedef {{text?: string, emoji?: string, until?: number}} Status */

export const DEFAULT_EMOJI = "💬";
/** The server accepts any short text as the emoji. Next to a name, that text could imitate a label such as "admin". */
const EMOJI = /^(?![\d#*]+$)[\p{Emoji}\p{EComp}]+$/u;

/**
 * Returns the status to show for a user, if any. The views are redrawn when it ends.
 * @param {any} store
 * @param {string | null | undefined} user
 * @returns {Status | undefined}
 */
export function statusOf(store, user) {
  const status = user && !store.blocks.has(user) ? store.profiles.get(user).custom_status : undefined;
  return !status?.until || redrawAt(store, status.until) ? status : undefined;
}

/**
 * Returns the status's emoji for display next to a name, or "". Its text is a tooltip, unless `withText` is set.
 * @param {Status | undefined} status
 */
export function statusBadge(status, withText = false) {
  if (!status) return "";
  const { text, emoji = "" } = status;
  const label = !withText && text;
  return h(
    "span",
    { class: "user-status", title: text },
    h(
      "span",
      { class: "status-emoji", role: label ? "img" : null, "aria-label": label },
      EMOJI.test(emoji) ? emoji : DEFAULT_EMOJI,
    ),
    withText && text && h("bdi", {}, text),
  );
}
