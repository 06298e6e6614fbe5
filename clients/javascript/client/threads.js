// Keeps a conversation's `unreadReplies` up to date: the replies with `thread_only` in
// threads in which the user takes part. Plain functions.

import { mentionsUser } from "./mentions.js";

/** The node keeps fewer, so its next row shortens the list. Beyond: the oldest go. */
const REPLIES_MAX = 500;
/** The key in `threadMarks` of a mark for all threads. */
export const ALL_THREADS = 0;

export function dropReplies(conversation, isDropped) {
  conversation.unreadReplies = conversation.unreadReplies.filter(reply => !isDropped(reply));
}

function dropMarkedReplies(conversation) {
  const marks = conversation.threadMarks;
  dropReplies(conversation, ({ thread, seq }) => seq <= marks[thread] || seq <= marks[ALL_THREADS]);
}

/** Takes a row, or the event `conv.preferences`. Entries may have overtaken it. */
export function takeListedReplies(conversation, { head, unread_replies: listed = [] }) {
  const asOf = Math.max(head, listed.at(-1)?.seq ?? 0);
  if (asOf < conversation.repliesAsOf)
    return;
  conversation.repliesAsOf = asOf;
  conversation.unreadReplies
    = [...listed, ...conversation.unreadReplies.filter(({ seq }) => seq > asOf)];
  dropMarkedReplies(conversation);
}

/** Takes an entry that has joined the run, or an older message as it is now. */
export function followReplies(conversation, entry, me) {
  const { seq, thread, from, hook_creator, participants } = entry;
  if (entry.ev === "message.deleted" || entry.deleted !== undefined) {
    dropReplies(conversation, reply => (reply.target ?? reply.seq) === (entry.target ?? seq));
  } else if (participants?.includes(me) && from !== me && seq > conversation.repliesAsOf) {
    conversation.unreadReplies = [...conversation.unreadReplies, {
      thread, seq, from: hook_creator ?? from, ...mentionsUser(entry, me) && { mention: true },
    }].slice(-REPLIES_MAX);
  }
}

/** Returns whether the mark makes any reply read. */
export function raiseThreadMark(conversation, thread, upTo) {
  const newest = conversation.unreadReplies.findLast(
    reply => reply.seq <= upTo && (thread === ALL_THREADS || thread === reply.thread));
  if (!newest)
    return false;
  conversation.threadMarks[thread] = newest.seq;
  dropMarkedReplies(conversation);
  return true;
}

/** Sends the marks that the node may lack. Throws at the first that fails. */
export async function sendThreadMarks({ conv, threadMarks }, socket) {
  await Promise.all(Object.entries(threadMarks).map(async ([thread, seq]) => {
    await socket.request("mark.thread", { conv, seq, thread: Number(thread) || undefined });
    if (threadMarks[thread] === seq)
      delete threadMarks[thread];
  }));
}
