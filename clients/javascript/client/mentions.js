// Determines which users a message mentions. Mirrors the server's rule in model/conversations/mentions.hpp.

/** The seq of the message that a conversation event, a mention or an unread reply is about. */
export function messageSeqOf({ seq, target }) {
  return target ?? seq;
}

/** Whether the message names the user, replies to them, or addresses all members. */
export function mentionsUser({ from, mentions = [], mentions_all, reply_to_user }, user) {
  return from !== user && (mentions_all !== undefined || reply_to_user === user || mentions.includes(user));
}

/** Returns the message with the mentions that an edit gives it. */
export function withMentions(message, edit) {
  if (!edit.mentions) return message;
  const { mentions, mentions_all, ...rest } = message;
  return {
    ...rest,
    ...(edit.mentions.length > 0 && { mentions: edit.mentions }),
    ...(edit.mentions_all && { mentions_all: edit.mentions_all }),
  };
}

/** The unread mentions in a conversation and its threads. */
export function unreadMentions({ mentioned, unreadReplies = [] }) {
  return [...mentioned, ...unreadReplies.filter(({ mention }) => mention)];
}

/**
 * Whether a conversation event or a refetched message may change the user's unread mentions, which must then be
 * refetched.
 */
export function mayChangeMentions(conversation, entry, user) {
  const isEdit = entry.target ? entry.mentions : (entry.edited ?? entry.stream);
  const isDeletion = entry.ev === "message.deleted" || entry.deleted;
  const isAbout = mention => messageSeqOf(mention) === messageSeqOf(entry);
  return (
    (isEdit && mentionsUser(entry, user)) || ((isEdit || isDeletion) && unreadMentions(conversation).some(isAbout))
  );
}
