// Builds a row of a conversation: a day, the line above new messages,
// a notice about the group, or a bubble.

import { avatar } from "../ui/avatar.js";
import { h, icon } from "../ui/dom.js";
import { clockOf, dayLabel, fullTimeOf, hueOf, linkParts, listNames,
         textOf } from "../ui/format.js";
import { mentionParts } from "../ui/mentions.js";

const TICKS = {
  waiting: ["clock", "Waiting to be sent"],
  sent: ["check", "Sent"],
  delivered: ["checks", "Delivered"],
  read: ["checks", "Read"],
};

/** Limit for links and mentions in one message; the rest stays plain text.
 * Thousands of them would block the browser for half a second. */
const MARKS_MAX = 200;

/** Splits a text into several nodes, which look like one. A browser's time to
 * break a word into lines grows with the square of the word's length. */
function pieces(text) {
  return text.match(/[^]{1,500}\p{M}*/gu) ?? [];
}

function marked(text, href, isMe) {
  return href
    ? h("a", { href, target: "_blank", rel: "noopener noreferrer nofollow" },
        pieces(text))
    : h("span", { class: isMe ? "mention mine" : "mention" }, text);
}

/** Finds piles of accents on one letter, also of Thai and Lao vowels and emoji
 * modifiers. A browser's time to place them grows with the square of their
 * number, and no language has more than a few. */
const PILED_UP = /([\p{M}\p{Emoji_Modifier}\u0e33\u0eb3]{10})[\p{M}\p{Emoji_Modifier}\u0e33\u0eb3]+/gu;

/** Makes elements of links and mentions, and text nodes of the rest. */
function words(whole, mentions, me) {
  const text = whole.replace(PILED_UP, "$1");
  const parts = linkParts(text).flatMap(part => part.href ? part
    : mentionParts(part.text, name => mentions.includes(name)));
  const nodes = [];
  let marks = 0;
  let end = 0;
  for (const { text: part, href, user } of parts) {
    if (marks === MARKS_MAX)
      break;
    const isPlain = !href && !user;
    nodes.push(...isPlain ? pieces(part) : [marked(part, href, user === me)]);
    marks += isPlain ? 0 : 1;
    end += part.length;
  }
  return [...nodes, ...pieces(text.slice(end))];
}

function tick(state) {
  const [name, label] = TICKS[state];
  return h("span", { class: `tick ${state}`, role: "img", "aria-label": label,
                     title: label }, icon(name));
}

function failure(entry, actions) {
  return h("div", { class: "failure", role: "alert" }, icon("warning"),
    h("span", {}, `Not sent. ${entry.outcome.message}`),
    entry.outcome.retry && h("button", {
      type: "button", onClick: () => actions.retry(entry.cid),
    }, "Try again"),
    h("button", { type: "button", onClick: () => actions.takeBack(entry) },
      "Edit"),
    h("button", { type: "button", onClick: () => actions.discard(entry.cid) },
      "Discard"));
}

/** The text of a message, with links and mentions. */
export function wordsOf(message, me) {
  const gone = message.deleted !== undefined;
  return h("span", { class: gone ? "text gone" : "text", dir: "auto" },
           gone ? textOf(message)
             : words(textOf(message), message.mentions ?? [], me));
}

function meta(row, ticks) {
  const { message, own, entry } = row;
  return h("span", { class: "meta", title: fullTimeOf(message.ts) },
    message.edited !== undefined && h("span", {
      class: "edited", title: `Edited ${fullTimeOf(message.edited)}`,
    }, "(edited)"),
    h("time", {}, clockOf(message.ts)),
    own && message.deleted === undefined && entry?.state !== "failed"
      && tick(ticks));
}

function reactions(message, { me, actions }) {
  const all = Object.entries(message.reactions ?? {});
  return all.length > 0 && h("div", { class: "reactions" },
    all.map(([reaction, users]) => h("button", {
      // Not reached by Tab: from the keyboard, use the palette.
      type: "button", class: "reaction", tabindex: -1,
      "aria-pressed": String(users.includes(me)),
      "aria-label": `${reaction} ${users.length}: ${listNames(users)}`,
      title: listNames(users),
      onClick: () => actions.react(message, reaction),
    }, reaction, h("span", {}, users.length))));
}

function bubble(row, { kind, ticks, me, actions }) {
  const { message, own, first, last, entry } = row;
  const failed = entry?.state === "failed";
  const inGroup = kind === "group" && !own;
  const classes = ["message", own ? "own" : "other", first && "first",
                   last && "last", failed && "failed",
                   message.mentions?.includes(me) && "names-me",
                   inGroup && "has-side"].filter(Boolean);
  return h("li", { class: classes.join(" "), tabindex: message.seq ? -1 : null,
                   "data-seq": message.seq ?? null },
    inGroup && h("span", { class: "side" },
                 last && avatar(message.from, { size: "small" })),
    h("div", { class: "bubble" },
      inGroup && first && h("span", {
        class: `author hue-text-${hueOf(message.from)}`,
      }, message.from),
      h("span", { class: "visually-hidden" },
        own ? "You: " : `${message.from}: `),
      wordsOf(message, me), meta(row, ticks)),
    reactions(message, { me, actions }),
    failed && failure(entry, actions));
}

/** Everything that people see of a message. Any change builds the row again. */
function versionOf({ message, first, last, entry }, ticks) {
  const { seq, edited, deleted, reactions: putOn } = message;
  return JSON.stringify([seq, first, last, ticks, entry?.state, edited,
                         deleted, putOn]);
}

/**
 * A row of `ui/rows.js` for `reconcile`. `context`: {kind, me, now,
 * tickOf(seq), animate(row), actions: {retry, takeBack, discard, react}}.
 */
export function keyedRow(row, context) {
  if (row.type === "day") {
    const label = dayLabel(row.ts, context.now);
    return { key: `day ${new Date(row.ts).toDateString()}`, version: label,
             build: () => h("li", { class: "day" }, h("span", {}, label)) };
  }
  if (row.type === "divider")
    return { key: "divider", version: row.seq,
             build: () => h("li", { class: "divider", role: "separator" },
                            h("span", {}, "New messages")) };
  if (row.type === "notice")
    return { key: `seq ${row.seq}`, version: row.text,
             build: () => h("li", { class: "notice", dir: "auto" },
                            row.text) };
  const { message, own, entry } = row;
  const ticks = !own ? "" : message.seq ? context.tickOf(message.seq)
    : entry.state === "acked" ? "sent" : "waiting";
  const key = own ? `cid ${message.cid}` : `seq ${message.seq}`;
  const build = rebuilt => {
    const node = bubble(row, { ...context, ticks });
    node.dataset.key = key;
    node.classList.toggle("arrives", !rebuilt && context.animate(row));
    return node;
  };
  return { key, version: versionOf(row, ticks), build };
}
