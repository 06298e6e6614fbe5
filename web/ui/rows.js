// Converts messages into timeline rows: date separators, the "New messages" divider, system messages and bubbles.

import { isNotice } from "../client/entries.js";
import { LINES_MAX } from "../reading/excerpt.js";
import { sameDay } from "./format.js";
import { isSilent, noticeText } from "./notices.js";

/** Consecutive messages from one author within this interval are grouped visually. */
const GROUP_MS = 5 * 60_000;
/** This many adjacent deleted messages share one row. */
const RUN_MIN = 3;
/** A full excerpt needs this many rows. With fewer, both ends are near the viewport, and it would page back and forth. */
const FULL_ROWS_MIN = 50;

/**
 * Returns [{type: "day", ts} | {type: "divider", seq} | {type: "notice", seq, text} |
 * {type: "message", message, own, first, last, entry?} | {type: "deleted", seq, message, run}]. `first` and `last` mark
 * the ends of a group of bubbles. `run` lists adjacent deleted messages, of which `message` is the first.
 * - `lines`: the messages and system messages.
 * - `pending`: the outbox entries.
 * - `readUpTo`: the "New messages" divider goes after this seq. Null for no divider.
 * - `thread`: the thread being shown, or undefined for the main timeline.
 * - `nodeTime(at)`: converts device time to server time.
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
  let previous = null; // the previous row, if the next message can be grouped with it
  let earlier = null; // the latest system message that contains the group's settings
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
  const collapsed = collapseDeleted(rows, thread);
  const isTooShort = lines.length >= LINES_MAX && collapsed.length < FULL_ROWS_MIN;
  return isTooShort ? collapseDeleted(rows, thread, LINES_MAX / FULL_ROWS_MIN) : collapsed;
}

/** A deleted message with replies keeps its row, which leads to its thread. */
function collapseDeleted(rows, thread, runMax = Infinity) {
  const isBlank = ({ message } = {}) => message?.deleted !== undefined && !message.replies && message.seq !== thread;
  const collapsed = [];
  for (let start = 0, end = 0; start < rows.length; end = start) {
    while (end - start < runMax && isBlank(rows[end])) ++end;
    if (end - start < RUN_MIN) {
      collapsed.push(rows[start++]);
      continue;
    }
    const run = rows.slice(start, end).map(({ message }) => message);
    collapsed.push({ type: "deleted", seq: run[0].seq, message: run[0], run });
    if (rows[start - 1].message) rows[start - 1].last = true;
    if (rows[end]?.message) rows[end].first = true;
    start = end;
  }
  return collapsed;
}

/** Returns the messages that a row stands for. */
export function messagesOf({ message, run }) {
  return run ?? (message ? [message] : []);
}

/** Failed thread replies also appear in the main timeline, because the user may have closed the thread panel. */
function staysInThread({ thread_only }, entry) {
  return thread_only && entry?.state !== "failed";
}

function joins(earlier, later) {
  return earlier.from === later.from && earlier.hook === later.hook && later.ts - earlier.ts < GROUP_MS;
}

/**
 * Returns the receipt status of the user's own message: "sent", "delivered" or "read". In a group, a status applies
 * only once all other members have reached it. `members` maps user -> {delivered, read}; if absent, returns "sent".
 */
export function tickOf(seq, members, me) {
  const others = [...(members ?? [])].filter(([user]) => user !== me).map(([, marks]) => marks);
  if (others.length === 0) return "sent";
  if (others.every(marks => marks.read >= seq)) return "read";
  if (others.every(marks => Math.max(marks.delivered, marks.read) >= seq)) return "delivered";
  return "sent";
}
