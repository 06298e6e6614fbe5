// Applies the node's rule (model/notifications/attention.hpp) to live messages, whose events are
// the same for everybody. A model test keeps both in step.

import { mentionsUser } from "./mentions.js";

/** Why a message is meant for the user: "message", "thread", "mention" or null.
 * The server and the web client's `badgeOf` implement the same rule, so change all three
 * together. The model-based test does not cover `badgeOf`. */
export function attentionOf(message, user, level) {
  if (message.body === undefined || message.imported || message.from === user || level === "nothing") return null;
  if (mentionsUser(message, user)) return "mention";
  if (level !== "all") return null;
  if (!message.thread_only) return "message";
  return message.participants?.includes(user) ? "thread" : null;
}
