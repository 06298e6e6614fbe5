// Turns a search with operators into `msg.search` requests. Loaded when a search text first has an operator.

import { t } from "../i18n/i18n.js";
import { formatTime } from "../ui/format.js";
import { parseMessage } from "../ui/markdown.js";
import { readPeriod } from "./dates.js";
import { readMergedPage } from "./merged_pages.js";
import { findOperator, joinWords } from "./operators.js";
import { resolveScope } from "./scope.js";
import { resolveSender } from "./sender.js";

/**
 * @typedef {import("./merged_pages.js").Message} Message
 * @typedef {{text: string, conv?: string, from?: string, since?: number, until?: number, has_files?: boolean}} Fields
 * @typedef {{fields: Fields, kinds: string[]}} Filters `kinds` are the values of `has:`
 * @typedef {{href?: string, children?: TextNode[]}} TextNode
 */

/** More conversations than this are searched with one request for all, whose results are then filtered. */
const SEPARATE_CONVS_MAX = 3;
/**
 * The limits that each date operator sets, as the start or the end of its day. As in Slack, `after:` excludes it.
 * @type {Record<string, {since?: "start" | "end", until?: "start" | "end"}>}
 */
const DATE_LIMITS = {
  after: { since: "end" },
  since: { since: "start" },
  before: { until: "start" },
  until: { until: "end" },
  on: { since: "start", until: "end" },
  during: { since: "start", until: "end" },
};
/** @type {Record<string, RegExp>} */
const KINDS = {
  file: /^(file|attachment)s?$/i,
  link: /^(link|url)s?$/i,
  image: /^(image|photo|picture)s?$/i,
  video: /^videos?$/i,
  audio: /^audio$/i,
  pdf: /^pdfs?$/i,
};
/** The server has no filter for links, but every web link has a word that starts with one of these. */
const LINK_WORDS = ["http", "www"];

/** @type {(node: TextNode) => boolean} */
const hasLink = ({ href = "", children = [] }) => /^http/i.test(href) || children.some(hasLink);

/** @type {(message: Message, kind: string) => boolean} */
function has(message, kind) {
  if (kind === "link") return parseMessage(message).some(hasLink);
  return kind === "file" || Boolean(message.files?.some(({ type = "" }) => type.split(/[/;]/).includes(kind)));
}

/**
 * Applies one date or `has:` operator. Returns a hint if it is not understood.
 * @param {import("./operators.js").Operator} operator
 * @param {Filters} filters
 * @param {number} now
 */
function applyFilter({ name, value, typed }, { fields, kinds }, now) {
  const explain = (/** @type {string} */ examples) =>
    t("The search does not understand “{text}”. To search for that text, put it in quotes. Examples: {examples}", {
      text: typed,
      examples,
    });
  if (name === "has") {
    const kind = Object.keys(KINDS).find(key => KINDS[key].test(value));
    if (!kind) return explain(`has:${Object.keys(KINDS).join(", has:")}`);
    kinds.push(kind);
    fields.has_files ||= kind !== "link";
    return "";
  }
  if (!DATE_LIMITS[name]) return explain(`from:me, ${fields.conv ? "" : "in:general, "}has:file, on:yesterday`);
  const period = readPeriod(value, now);
  if (!period) return explain(`${name}:${new Date(now).getFullYear()}-01-31, ${name}:yesterday`);
  const { since, until } = DATE_LIMITS[name];
  if (since) fields.since = Math.max(fields.since ?? 0, period[since]);
  if (until) fields.until = Math.min(fields.until ?? Infinity, period[until]);
  return "";
}

/**
 * Says how the dates were read, because 1/2/2026 has two meanings.
 * @param {Fields} fields
 */
function datesText({ since, until }) {
  const dateOf = (/** @type {number} */ ms) => ({ date: formatTime(ms, { dateStyle: "long" }) });
  return joinWords(
    since ? t("Sent on or after {date}.", dateOf(since)) : "",
    until ? t("Sent before {date}.", dateOf(until)) : "",
  );
}

/**
 * Returns the function that reads a page of results.
 * @param {Parameters<typeof readMergedPage>[0]} client
 * @param {Filters} filters
 * @param {string[]} convs
 */
function pageReader(client, { fields, kinds }, convs) {
  const scopes = convs.length > 0 && convs.length <= SEPARATE_CONVS_MAX ? convs : [fields.conv];
  const texts = kinds.includes("link") ? LINK_WORDS.map(word => joinWords(word, fields.text)) : [fields.text];
  const requests = scopes.flatMap(conv => texts.map(text => ({ ...fields, conv, text })));
  const isWanted = (/** @type {Message} */ message) =>
    (convs.length === 0 || convs.includes(message.conv)) && kinds.every(kind => has(message, kind));
  return (cursor = { requests, seen: new Set() }) => readMergedPage(client, cursor, isWanted);
}

/**
 * Returns {fields, convs, note, readPage(cursor)}, or {hint, choices?} if an operator is not understood.
 * @param {any} store
 * @param {Fields} query
 */
export async function resolveOperators(store, query) {
  /** @type {Filters} */
  const { fields, kinds } = { fields: { ...query }, kinds: [] };
  const isFilter = (/** @type {string} */ name) => name !== "from" && (name !== "in" || Boolean(query.conv));
  for (let operator; (operator = findOperator(fields.text, isFilter)); ) {
    const hint = applyFilter(operator, { fields, kinds }, store.client.nodeTime());
    if (hint) return { hint };
    fields.text = joinWords(operator.before, operator.after);
  }
  const note = datesText(fields);
  if ((fields.since ?? 0) >= (fields.until ?? Infinity)) return { hint: joinWords(t("No messages found."), note) };
  const { text, convs = [], hint } = await resolveScope(store, fields.text);
  if (hint) return { hint };
  const conv = convs.length === 1 ? convs[0] : query.conv;
  const sender = await resolveSender(store, { ...fields, conv, text }, query.text);
  if (!sender.fields) return sender;
  if (!sender.fields.text && !sender.fields.from && !note && kinds.length === 0)
    return { hint: t("Add the words to search for.") };
  return { ...sender, convs, note, readPage: pageReader(store.client, { fields: sender.fields, kinds }, convs) };
}
