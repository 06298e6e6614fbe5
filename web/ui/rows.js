// Turns messages into the rows of a conversation: days, the line above
// new messages, notices, and bubbles in groups. Plain functions.

import { is_notice } from "../client/entries.js";
import { same_day } from "./format.js";
import { notice_text } from "./notices.js";

/** Messages of one person within this time form a group of bubbles. */
const GROUP_MS = 5 * 60_000;

/**
 * Returns [{type: "day", ts} | {type: "divider", seq} | {type: "notice", seq,
 * text} | {type: "message", message, own, first, last, entry?}].
 * `lines`: messages and notices. `pending`: entries of the outbox. `first` and
 * `last`: the message's place in its group of bubbles. `read_up_to`: the line
 * for new messages stands above the first later one; null for no line.
 * `node_time(at)`: the node's time for a time of this device.
 */
export function rows_of({ lines, pending, me, read_up_to, base,
                          node_time = at => at }) {
  const items = [
    ...lines,
    ...pending.map(entry => (
      { from: me, ts: node_time(entry.at), body: entry.body, cid: entry.cid,
        mentions: entry.mentions, entry })),
  ];
  const rows = [];
  let divided = read_up_to === null || read_up_to < base;
  let previous = null; // the message above, if the next one may join it
  let earlier = null; // the last notice that had the title
  let day = null;
  for (const { entry, ...line } of items) {
    if (day === null || !same_day(day, line.ts)) {
      rows.push({ type: "day", ts: line.ts });
      previous = null;
    }
    day = line.ts;
    if (is_notice(line)) {
      rows.push({ type: "notice", seq: line.seq,
                  text: notice_text(line, me, earlier) });
      earlier = line.title === undefined ? earlier : line;
      previous = null;
      continue;
    }
    const row = { type: "message", message: line, own: line.from === me,
                  first: true, last: true, ...(entry ? { entry } : {}) };
    if (!divided && line.seq > read_up_to && !row.own
        && line.deleted === undefined) {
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

function joins(earlier, later) {
  return earlier.from === later.from && later.ts - earlier.ts < GROUP_MS;
}

/**
 * How far other people are with the user's own message: "sent", "delivered" or
 * "read". `members`: Map user -> {delivered, read}; without it, "sent". In a
 * group, all others must have received or read the message.
 */
export function tick_of(seq, members, me) {
  const others = [...(members ?? [])].filter(([user]) => user !== me)
    .map(([, marks]) => marks);
  if (others.length === 0)
    return "sent";
  if (others.every(marks => marks.read >= seq))
    return "read";
  if (others.every(marks => Math.max(marks.delivered, marks.read) >= seq))
    return "delivered";
  return "sent";
}
