// Translates the page's texts (decision 0119). The English text is the key, as in gettext.
// The bundler finds the calls of `t`, `tc` and `tn`, so their texts must be literals.

import { CATALOGUES } from "./catalogues.js";

export const LANGUAGES = ["en", ...Object.keys(CATALOGUES)];

const PLACEHOLDER = /\{(\w+)\}/g;
const RTL_LANGUAGE = /^(ar|ckb|dv|fa|he|ps|sd|ug|ur|yi)\b/i;
/** The blocks of right-to-left scripts, and the controls that change the direction. */
const RTL_TEXT =
  /[\u0590-\u08ff\u200f\u202b\u202e\u2067\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;
const ENGLISH = { tag: "en", messages: {} };

let current = ENGLISH;
let newestChoice;
/** To make a formatter takes much longer than to use it. */
const formatters = new Map();

/** The reader's tag, with its region if it has one, for example "de-AT". */
export const language = () => current.tag;

export const direction = () => (RTL_LANGUAGE.test(current.tag) ? "rtl" : "ltr");

/** The entry of LANGUAGES that a reader of `tag` reads, or undefined. */
export function findLanguage(tag) {
  try {
    const { language: base, script, region } = new Intl.Locale(tag).maximize();
    return [`${base}-${region}`, `${base}-${script}`, base].find(one => LANGUAGES.includes(one));
  } catch {
    return undefined; // a malformed tag
  }
}

/** Loads the first language of `tags` (one tag, or a list) that has a catalogue. Falls back
 * to English, also if the download fails. Texts that are drawn already do not change. */
export async function setLanguage(tags) {
  const tag = [tags].flat().find(findLanguage) ?? "en";
  const choice = (newestChoice = CATALOGUES[findLanguage(tag)]?.().then(
    module => ({ tag, messages: module.default }),
    () => ENGLISH,
  ) ?? { tag, messages: {} });
  const loaded = await choice;
  if (choice === newestChoice) current = loaded;
}

/** A formatter in the reader's language, for example `intl(Intl.PluralRules)`. */
export function intl(Formatter, options, tag = current.tag) {
  // A formatter keeps its time zone, and people travel.
  const key = JSON.stringify([Formatter.name, tag, options, new Date(0).getTimezoneOffset()]);
  if (!formatters.has(key)) formatters.set(key, new Formatter(tag, options));
  return formatters.get(key);
}

export const isEnglish = () => /^en\b/i.test(current.tag);

/** Our English is British, so the words that Intl adds to it must be too. */
const wordingTag = () => (isEnglish() ? "en-GB" : current.tag);

/** "a, b and c" */
export function listText(items) {
  return intl(Intl.ListFormat, {}, wordingTag()).format(items.map(isolate));
}

/** `relativeTimeText(-5, "minute")` gives "5 min ago". */
export function relativeTimeText(count, unit) {
  return intl(Intl.RelativeTimeFormat, { style: "short" }, wordingTag()).format(count, unit);
}

export function numberText(number) {
  return intl(Intl.NumberFormat, { useGrouping: "min2" }).format(number);
}

/** Keeps a name from turning the text around it. Where all runs from left to right, it adds
 * nothing. */
export function isolate(text) {
  return direction() === "rtl" || RTL_TEXT.test(text) ? `\u2068${text}\u2069` : text;
}

/** Returns a string. If a value is an element, returns a list of children for `h`. */
function fill(text, values) {
  const parts = text.split(PLACEHOLDER).map((part, index) => {
    if (index % 2 === 0) return part;
    const value = values[part];
    return value?.nodeType ? value : typeof value === "number" ? numberText(value) : isolate(String(value));
  });
  return parts.some(part => part.nodeType) ? parts : parts.join("");
}

/** `t("Remove {name}?", { name })` */
export function t(message, values) {
  return fill(current.messages[message] ?? message, values);
}

/** For an English text with two meanings: `tc("verb", "Archive")`. */
export function tc(context, message, values) {
  return fill(current.messages[`${context}\x04${message}`] ?? message, values);
}

/** `tn("{count} member", "{count} members", count)` */
export function tn(singular, plural, count, values) {
  const forms = current.messages[singular];
  const text = forms?.[intl(Intl.PluralRules).select(count)] ?? forms?.other ?? (count === 1 ? singular : plural);
  return fill(text, { count, ...values });
}
