// Decides whether a live message should notify the user. All members receive the same event, so the client repeats the
// server's rule (model/notifications/attention.hpp). A model-based test checks that the two agree.

import { mentionsUser } from "./mentions.js";
import { isFollowedReply } from "./threads.js";

/**
 * Returns why a message should notify the user: "message", "thread", "mention", or null if it should not. The server
 * and the web client's `badgeOf` implement the same rule, so change all three together. The model-based test does not
 * cover `badgeOf`.
 */
export function attentionOf(message, user, level, unreadReplies) {
  if (message.body === undefined || message.imported || message.from === user || level === "nothing") return null;
  if (mentionsUser(message, user)) return "mention";
  if (isFollowedReply(message, user, unreadReplies)) return "thread";
  return level === "all" && !message.thread_only ? "message" : null;
}
