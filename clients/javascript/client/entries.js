// Plain functions for the entries of a conversation's log: messages,
// changes to a message (edit, deletion, reaction, pin, click), and notices about the
// group. An entry has the form of docs/reference/protocol/messages.md. It is
// never modified, only replaced.

import { withMentions } from "./mentions.js";

/** Whether an entry is a message. All others have the event's name in `ev`. */
export function isMessage(entry) {
  return entry.ev === undefined || entry.ev === "message";
}

/** Whether an entry changes the message `entry.target`. */
export function isChange(entry) {
  return entry.ev?.startsWith("message.") ?? false;
}

/** Whether a message is streamed, and more text may come. */
export function isOpen(message) {
  return message?.stream === "open" && message.deleted === undefined;
}

/** The text of a message, or "". Its author may have put any JSON into `body.text`. */
export function bodyTextOf(message) {
  return typeof message?.body?.text === "string" ? message.body.text : "";
}

/** Returns a change that gives other copies of a streamed message its text. */
export function textChangeOf({ seq, body, stream }) {
  return { ev: "text", target: seq, body, stream };
}

const NOTICES = ["conv.member_added", "conv.member_removed", "conv.member_muted", "conv.updated"];

/** Whether an entry changes the group. Kinds of newer nodes are not known. */
export function isNotice(entry) {
  return NOTICES.includes(entry.ev);
}

/** Whether people see the entry as a line of the conversation. */
export function isLine(entry) {
  return isMessage(entry) || isNotice(entry);
}

/** Who has put this reaction on a message. It may be named "constructor". */
export function usersOf(reactions, reaction) {
  return Object.hasOwn(reactions, reaction) ? reactions[reaction] : [];
}

function withReaction({ reactions = {}, ...message }, change) {
  const { from, on, reaction } = change;
  const { [reaction]: _, ...others } = reactions;
  const users = usersOf(reactions, reaction).filter(user => user !== from);
  if (on) users.push(from);
  // A reaction that exists keeps its position among the others.
  const left = users.length === 0 ? others : { ...reactions, [reaction]: users.sort() };
  return Object.keys(left).length === 0 ? message : { ...message, reactions: left };
}

/** A click has all counts, and not their change, so it may be applied twice. */
function withClick({ chosen, ...message }, { from, action, ts, once, counts, credential, key, edited }, me) {
  if (once)
    // a decision from a page wins, because it may have a `body`
    return {
      decided: {
        by: from,
        action,
        ts,
        ...(credential && { credential }),
        ...(key && { key }),
        ...(edited && { edited }),
      },
      ...message,
    };
  if (from === me) chosen = action;
  return { ...message, counts, ...(chosen && { chosen }) };
}

/** As on the server, the first edit after a decision moves the approved body into it.
 * Servers that record no `credential` do not do that. */
function withApprovedBody(message, edit) {
  const { decided, body, edited = 0 } = message;
  return decided?.credential && edited <= decided.ts && decided.ts < edit.ts
    ? { ...message, decided: { ...decided, body } }
    : message;
}

/** The number of replies only rises, so a reply may be counted twice. */
function withReplies(message, replies) {
  return replies > (message.replies ?? 0) ? { ...message, replies } : message;
}

/** An open message never shrinks, and a closed one never opens again. */
function withNewerText(message, { body = message.body, stream }) {
  const isNewer =
    isOpen(message) &&
    stream !== undefined &&
    (stream !== "open" || bodyTextOf({ body }).length > bodyTextOf(message).length);
  return isNewer ? { ...message, body, stream } : message;
}

/**
 * Returns the message after a change, after a reply in the thread that it
 * starts, or after a page has brought it again.
 * Messages from a page are up to date, so they may include a later change
 * already: an older edit does not undo a newer one, and nothing restores a
 * deleted message. `me` is the reader, whose vote a poll shows.
 */
export function changed(message, change, me) {
  if (isMessage(change) && change.thread === message.seq) return withReplies(message, change.reply_number);
  if (message.deleted !== undefined) return message;
  if (isMessage(change)) return withReplies(withNewerText(change, message), message.replies);
  switch (change.ev) {
    case "text":
    case "message.closed":
      return withMentions(withNewerText(message, change), change);
    case "message.edited":
      // No body: the message was deleted later, and that entry comes too.
      if (change.body === undefined || change.ts < (message.edited ?? 0)) return message;
      if (change.link_preview_removed) delete (message = { ...message }).link_preview;
      return { ...withMentions(withApprovedBody(message, change), change), body: change.body, edited: change.ts };
    case "message.deleted": {
      const {
        body,
        files,
        mentions,
        mentions_all,
        reply_to_user,
        reactions,
        edited,
        pinned,
        link_preview,
        stream,
        actions,
        once,
        for: allowed,
        counts,
        decided,
        chosen,
        ...rest
      } = message;
      return { ...rest, deleted: change.ts };
    }
    case "message.reaction":
      return withReaction(message, change);
    case "message.acted":
      return withClick(message, change, me);
    case "message.pinned": {
      const { pinned, ...rest } = message;
      return change.on ? { ...rest, pinned: true } : rest;
    }
    default:
      return message;
  }
}
