// Turns messages into the rows of a conversation: days, the line above
// new messages, notices, and bubbles in groups. Plain functions.

import { isNotice } from "../client/entries.js";
import { sameDay } from "./format.js";
import { isSilent, noticeText } from "./notices.js";

/** Messages of one person within this time form a group of bubbles. */
const GROUP_MS = 5 * 60_000;

/**
 * Returns [{type: "day", ts} | {type: "divider", seq} | {type: "notice", seq,
 * text} | {type: "message", message, own, first, last, entry?}].
 * `lines`: messages and notices. `pending`: entries of the outbox. `first` and
 * `last`: the message's position in its group of bubbles. `readUpTo`: the line
 * for new messages stands above the first later one; null for no line.
 * `thread`: the thread that the rows show; without it, they show the room.
 * `nodeTime(at)`: the node's time for a time of this device.
 */
export function rowsOf({ lines, pending, me, readUpTo, base, nameOf, thread, nodeTime = at => at }) {
  const items = [
    ...lines,
    ...pending.map(entry => ({
      from: me,
      ts: nodeTime(entry.at),
      body: entry.body,
      cid: entry.cid,
      mentions: entry.mentions,
      mentions_all: entry.mentions_all,
      reply_to: entry.reply_to,
      thread_only: entry.thread_only,
      link_preview: entry.link_preview?.card,
      ...(entry.files && { files: entry.files }),
      entry,
    })),
  ];
  const rows = [];
  let divided = readUpTo === null || readUpTo < base;
  let previous = null; // the message above, if the next one may join it
  let earlier = null; // the last notice that had the title
  let day = null;
  for (const { entry, ...line } of items) {
    if (isNotice(line) ? isSilent(line, earlier) : !thread && staysInThread(line, entry)) continue;
    if (day === null || !sameDay(day, line.ts)) {
      rows.push({ type: "day", ts: line.ts });
      previous = null;
    }
    day = line.ts;
    if (isNotice(line)) {
      rows.push({ type: "notice", seq: line.seq, text: noticeText(line, me, earlier, nameOf) });
      earlier = line.title === undefined ? earlier : line;
      previous = null;
      continue;
    }
    const row = {
      type: "message",
      message: line,
      own: line.from === me,
      first: true,
      last: true,
      ...(entry ? { entry } : {}),
    };
    if (!divided && line.seq > readUpTo && !row.own && line.deleted === undefined) {
      rows.push({ type: "divider", seq: line.seq });
      divided = true;
      previous = null;
    }
    if (previous && joins(previous.message, line)) {
      row.first = false;
      previous.last = false;
    }
    rows.push(row);
    previous = row;
  }
  return rows;
}

/** The room shows a reply that was refused, because its thread may be closed by now. */
function staysInThread({ thread_only }, entry) {
  return thread_only && entry?.state !== "failed";
}

function joins(earlier, later) {
  return earlier.from === later.from && earlier.hook === later.hook && later.ts - earlier.ts < GROUP_MS;
}

/**
 * How far other people are with the user's own message: "sent", "delivered" or
 * "read". `members`: Map user -> {delivered, read}; without it, "sent". In a
 * group, all others must have received or read the message.
 */
export function tickOf(seq, members, me) {
  const others = [...(members ?? [])].filter(([user]) => user !== me).map(([, marks]) => marks);
  if (others.length === 0) return "sent";
  if (others.every(marks => marks.read >= seq)) return "read";
  if (others.every(marks => Math.max(marks.delivered, marks.read) >= seq)) return "delivered";
  return "sent";
}
