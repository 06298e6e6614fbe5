// Translates UI strings (decision 0059). As in gettext, the English string is the key. The bundler extracts the strings
// from calls to `t`, `tc` and `tn`, so they must be literals.

import { ADMIN_CATALOGUES, CATALOGUES } from "./catalogues.js";

export const LANGUAGES = ["en", ...Object.keys(CATALOGUES)];

const PLACEHOLDER = /\{(\w+)\}/g;
const RTL_LANGUAGE = /^(ar|ckb|dv|fa|he|ps|sd|ug|ur|yi)\b/i;
/** Matches characters from right-to-left scripts, and right-to-left bidi controls. */
const RTL_TEXT =
  /[\u0590-\u08ff\u200f\u202b\u202e\u2067\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;
const ENGLISH = { tag: "en", messages: {} };

let current = ENGLISH;
/** The locale for times, dates and numbers. */
let formatTag = ENGLISH.tag;
let newestChoice;
/** A cache, because creating an Intl formatter is much slower than using one. */
const formatters = new Map();

/** The current language tag, including any region, for example "de-AT". */
export const language = () => current.tag;

export const direction = () => (RTL_LANGUAGE.test(current.tag) ? "rtl" : "ltr");

/** Returns the best match for `tag` in LANGUAGES, or undefined. */
export function findLanguage(tag) {
  try {
    const { language: base, script, region } = new Intl.Locale(tag).maximize();
    return [`${base}-${region}`, `${base}-${script}`, base].find(one => LANGUAGES.includes(one));
  } catch {
    return undefined; // a malformed tag
  }
}

/**
 * Loads the first language in `tags` (one tag or a list) that has a catalogue. Falls back to English if there is none
 * or the download fails. Does not update text that is already rendered.
 */
export async function setLanguage(tags, browserTag = globalThis.navigator?.language) {
  const tag = [tags].flat().find(findLanguage) ?? "en";
  const choice = (newestChoice = CATALOGUES[findLanguage(tag)]?.().then(
    module => ({ tag, messages: module.default }),
    () => ENGLISH,
  ) ?? { tag, messages: {} });
  const loaded = await choice;
  if (choice !== newestChoice) return;
  current = loaded;
  formatTag = findFormatTag(browserTag);
}

/**
 * Formats follow the browser's locale, even if it has no translation. If that locale has a translation but the user
 * chose another language, formats follow the chosen language, because the user may be unable to read the browser's
 * month names.
 */
function findFormatTag(browserTag) {
  const offered = findLanguage(browserTag);
  if (offered && offered !== findLanguage(current.tag)) return wordingTag();
  try {
    return Intl.DateTimeFormat.supportedLocalesOf(browserTag)[0] ?? current.tag;
  } catch {
    return current.tag; // a malformed tag
  }
}

/** Adds the strings of the admin tabs to the current language. They stay in English if the download fails. */
export async function loadAdminCatalogue() {
  const chosen = current;
  const module = await ADMIN_CATALOGUES[findLanguage(chosen.tag)]?.().catch(() => undefined);
  chosen.messages = { ...module?.default, ...chosen.messages };
}

/** Returns a cached formatter for the user's locale. Pass `language()` as `tag` for grammar and wording. */
export function intl(Formatter, options, tag = formatTag) {
  // Include the UTC offset in the key, because a formatter does not follow changes of the device's time zone.
  const key = JSON.stringify([Formatter.name, tag, options, new Date(0).getTimezoneOffset()]);
  if (!formatters.has(key)) formatters.set(key, new Formatter(tag, options));
  return formatters.get(key);
}

export const isEnglish = () => /^en\b/i.test(current.tag);

/** The UI uses British English, so words that Intl generates must use en-GB too. */
const wordingTag = () => (isEnglish() ? "en-GB" : current.tag);

/** Formats a list as "a, b and c". */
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

/** Wraps `text` in bidi isolates, so that it cannot reorder the surrounding text. Skipped if everything is LTR. */
export function isolate(text) {
  return direction() === "rtl" || RTL_TEXT.test(text) ? `\u2068${text}\u2069` : text;
}

/** Substitutes placeholders. Returns a string, or a list of children for `h` if any value is a DOM node. */
function fill(text, values) {
  const parts = text.split(PLACEHOLDER).map((part, index) => {
    if (index % 2 === 0) return part;
    const value = values[part];
    return value?.nodeType ? value : typeof value === "number" ? numberText(value) : isolate(String(value));
  });
  return parts.some(part => part.nodeType) ? parts : parts.join("");
}

/** Translates a string: `t("Remove {name}?", { name })`. */
export function t(message, values) {
  return fill(current.messages[message] ?? message, values);
}

/** Translates an ambiguous string in a context: `tc("verb", "Archive")`. */
export function tc(context, message, values) {
  return fill(current.messages[`${context}\x04${message}`] ?? message, values);
}

/** Translates a plural: `tn("{count} member", "{count} members", count)`. */
export function tn(singular, plural, count, values) {
  const forms = current.messages[singular];
  const text =
    forms?.[intl(Intl.PluralRules, {}, current.tag).select(count)] ?? forms?.other ?? (count === 1 ? singular : plural);
  return fill(text, { count, ...values });
}
