// Describes changes to a group in words. Plain functions.

import { durationText, listNames, shortTimeOf } from "./format.js";
import { plainTopic } from "./markdown.js";

const ROLES = { owner: "an owner", admin: "an admin", member: "a member" };
/** For several people. */
const ROLES_OF_MANY = { owner: "owners", admin: "admins", member: "members" };
const WRITERS = { off: "everyone can write", members: "only admins can write",
                  all: "nobody can write" };
const HISTORY = { shared: "people who join see all messages",
                  joined: "people who join see only new messages" };

function namesOf(users, from, me, nameOf) {
  const you = from === me ? "yourself" : "you";
  return listNames(users.map(user => user === me ? you : nameOf(user)));
}

function peopleText({ ev, from, members }, who, me, nameOf) {
  const alone = members.length === 1 && members[0] === from;
  const added = ev === "conv.member_added";
  if (alone)
    return `${who} ${added ? "joined" : "left"}`;
  return `${who} ${added ? "added" : "removed"} `
    + namesOf(members, from, me, nameOf);
}

/** Whether an entry changes only what a back end sets for its own use: rights, the check or
 * `data`. A customer learns nothing from a line about that. */
export function isSilent(entry, earlier) {
  return earlier !== null && entry.avatar === undefined && entry.topic === undefined
    && ["title", "open", "keep_messages_s", "read_only", "history"]
      .every(name => entry[name] === earlier[name]);
}

/** Null if the entry has changed no rule that a notice describes. */
function policyText(entry, who, earlier) {
  const differs = name => entry[name] !== earlier[name];
  // Without an earlier entry, either of the two may be the news.
  const tells = name => earlier ? differs(name) : entry.read_only || entry.history;
  const rules = [tells("read_only") && WRITERS[entry.read_only ?? "off"],
                 tells("history") && HISTORY[entry.history ?? "shared"]].filter(Boolean);
  if (rules.length > 0)
    return `${who} changed the settings: ${rules.join(", and ")}`;
  return !earlier && (entry.right_overrides || entry.check) ? `${who} changed the settings` : null;
}

/** An entry has the new title and openness, but not what has changed. The entry
 * before it shows that. */
function groupText({ title, open, keep_messages_s }, who, earlier) {
  if (keep_messages_s !== earlier?.keep_messages_s)
    return `${who} changed the group: ` + (keep_messages_s
      ? `messages are removed after ${durationText(keep_messages_s)}`
      : "it no longer limits the age of messages");
  const named = `named the group “${title}”`;
  const opened = open ? "opened the group to everyone"
    : "closed the group to others";
  if (!earlier)
    return `${who} changed the group: ${title ? `“${title}”, ` : ""}`
      + (open ? "open to everyone" : "closed to others");
  if (earlier.open === open)
    return `${who} ${named}`;
  return `${who} ${earlier.title === title ? opened : `${named} and ${opened}`}`;
}

/** `earlier`: the previous entry with title and openness, if it is known. */
export function noticeText(entry, me, earlier, nameOf = id => id) {
  const who = entry.from === me ? "You" : nameOf(entry.from);
  if (entry.ev === "conv.member_muted") {
    const whom = namesOf(entry.members, entry.from, me, nameOf);
    return entry.until ? `${who} muted ${whom} until ${shortTimeOf(entry.until)}`
      : `${who} unmuted ${whom}`;
  }
  if (entry.ev !== "conv.updated")
    return peopleText(entry, who, me, nameOf);
  if (entry.avatar !== undefined)
    return `${who} ${entry.avatar ? "changed" : "removed"} the group's picture`;
  if (entry.topic !== undefined)
    return entry.topic ? `${who} set the topic: ${plainTopic(entry)}` : `${who} removed the topic`;
  if (entry.role === undefined)
    return policyText(entry, who, earlier) ?? groupText(entry, who, earlier);
  const { role, members } = entry;
  return `${who} made ${namesOf(members, entry.from, me, nameOf)} `
    + (members.length > 1 ? ROLES_OF_MANY : ROLES)[role];
}
