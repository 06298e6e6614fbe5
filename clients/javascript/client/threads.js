// Maintains a conversation's `unreadReplies`: the unread replies that appear only in their thread (`thread_only`), for
// threads that the user participates in.

import { isOpen } from "./entries.js";
import { mentionsUser, messageSeqOf } from "./mentions.js";

/**
 * Maximum length of `unreadReplies`; the oldest are dropped. The server keeps fewer, so a refetch shortens the list.
 */
const REPLIES_MAX = 500;
/** The `threadMarks` key for a read position that applies to all threads. */
export const ALL_THREADS = 0;

export function dropReplies(conversation, isDropped) {
  conversation.unreadReplies = conversation.unreadReplies.filter(reply => !isDropped(reply));
}

function takesPart(reply, me) {
  return reply?.participants?.includes(me) === true && reply.from !== me;
}

function dropMarkedReplies(conversation) {
  const marks = conversation.threadMarks;
  dropReplies(conversation, ({ thread, seq }) => seq <= marks[thread] || seq <= marks[ALL_THREADS]);
}

/** Applies the unread replies from a conversation summary or `conv.preferences` event, keeping newer local ones. */
export function takeListedReplies(conversation, { head, unread_replies: listed = [] }) {
  const asOf = Math.max(head, listed.at(-1)?.seq ?? 0);
  if (asOf < conversation.repliesAsOf) return;
  conversation.repliesAsOf = asOf;
  conversation.unreadReplies = [...listed, ...conversation.unreadReplies.filter(({ seq }) => seq > asOf)];
  dropMarkedReplies(conversation);
}

/** Updates `unreadReplies` for a newly appended conversation event or a refetched older message. */
export function followReplies(conversation, entry, me) {
  const isAbout = reply => messageSeqOf(reply) === messageSeqOf(entry);
  if (entry.ev === "message.deleted" || entry.deleted !== undefined) return dropReplies(conversation, isAbout);
  const { seq, target } = entry;
  // A streamed reply becomes unread again when it finishes, even if the user has read its beginning.
  const reply = entry.ev === "message.closed" ? conversation.log.at(target) : entry;
  if (!takesPart(reply, me) || seq <= conversation.repliesAsOf) return;
  dropReplies(conversation, isAbout);
  conversation.unreadReplies = [
    ...conversation.unreadReplies,
    {
      thread: reply.thread,
      seq,
      from: reply.hook_creator ?? reply.from,
      ...(target && { target }),
      ...(mentionsUser(reply, me) && { mention: true }),
    },
  ].slice(-REPLIES_MAX);
}

/**
 * Whether the client may have missed that a streamed reply in one of the user's threads has finished. Fetched history
 * omits the `message.closed` event that ends a stream, and the reply itself may not be loaded.
 */
export function mayHideClosedReply(conversation, entry, me) {
  return entry.ev === "message.closed"
    ? !conversation.log.at(entry.target)
    : entry.stream !== undefined && !isOpen(entry) && takesPart(entry, me);
}

/** Marks a thread as read up to seq `upTo`. Returns whether that covered any unread reply. */
export function raiseThreadMark(conversation, thread, upTo) {
  const newest = conversation.unreadReplies.findLast(
    reply => reply.seq <= upTo && (thread === ALL_THREADS || thread === reply.thread),
  );
  if (!newest) return false;
  conversation.threadMarks[thread] = newest.seq;
  dropMarkedReplies(conversation);
  return true;
}

/** Sends the unacknowledged thread read receipts. Rejects if any of them fails. */
export async function sendThreadMarks({ conv, threadMarks }, socket) {
  await Promise.all(
    Object.entries(threadMarks).map(async ([thread, seq]) => {
      await socket.request("mark.thread", { conv, seq, thread: Number(thread) || undefined });
      if (threadMarks[thread] === seq) delete threadMarks[thread];
    }),
  );
}
