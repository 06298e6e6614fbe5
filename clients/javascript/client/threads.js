// Keeps a conversation's `unreadReplies` up to date: the replies with `thread_only` in
// threads in which the user takes part. Plain functions.

import { isOpen } from "./entries.js";
import { mentionsUser, messageSeqOf } from "./mentions.js";

/** The node keeps fewer, so its next row shortens the list. Beyond: the oldest go. */
const REPLIES_MAX = 500;
/** The key in `threadMarks` of a mark for all threads. */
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

/** Takes a row, or the event `conv.preferences`. Entries may have overtaken it. */
export function takeListedReplies(conversation, { head, unread_replies: listed = [] }) {
  const asOf = Math.max(head, listed.at(-1)?.seq ?? 0);
  if (asOf < conversation.repliesAsOf) return;
  conversation.repliesAsOf = asOf;
  conversation.unreadReplies = [...listed, ...conversation.unreadReplies.filter(({ seq }) => seq > asOf)];
  dropMarkedReplies(conversation);
}

/** Takes an entry that has joined the run, or an older message as it is now. */
export function followReplies(conversation, entry, me) {
  const isAbout = reply => messageSeqOf(reply) === messageSeqOf(entry);
  if (entry.ev === "message.deleted" || entry.deleted !== undefined) return dropReplies(conversation, isAbout);
  const { seq, target } = entry;
  // The end of a streamed reply is news, also for those who have read its beginning.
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

/** Whether the client may have missed the end of a streamed reply that is meant for the
 * user: pages leave out the entry that closes one, and the run may lack the reply. */
export function mayHideClosedReply(conversation, entry, me) {
  return entry.ev === "message.closed"
    ? !conversation.log.at(entry.target)
    : entry.stream !== undefined && !isOpen(entry) && takesPart(entry, me);
}

/** Returns whether the mark makes any reply read. */
export function raiseThreadMark(conversation, thread, upTo) {
  const newest = conversation.unreadReplies.findLast(
    reply => reply.seq <= upTo && (thread === ALL_THREADS || thread === reply.thread),
  );
  if (!newest) return false;
  conversation.threadMarks[thread] = newest.seq;
  dropMarkedReplies(conversation);
  return true;
}

/** Sends the marks that the node may lack. Throws at the first that fails. */
export async function sendThreadMarks({ conv, threadMarks }, socket) {
  await Promise.all(
    Object.entries(threadMarks).map(async ([thread, seq]) => {
      await socket.request("mark.thread", { conv, seq, thread: Number(thread) || undefined });
      if (threadMarks[thread] === seq) delete threadMarks[thread];
    }),
  );
}
