// Finds web and mail addresses in what people write. Looks at each character a
// fixed number of times, so that no text takes long.

/** An address ends before a blank, a quote, or punctuation that no address has,
 * such as “, （ or 。. It may have letters of all scripts. */
const LINK = new RegExp(
  "(?:https?://[\\p{L}\\p{N}\\p{So}\\[]" +
    "|(?<![a-z0-9@./-])www\\.[\\p{L}\\p{N}])" +
    '[^\\s\\p{C}"<>“”„«»‹›‘’‚…‥、。〈〉《》「」『』【】〔〕〖〗！，．：；？（）［］' +
    "｛｝｡｢｣､،؛؟۔।॥]*",
  "giu",
);

/** Not the mention @ann@a.org, nor git@a.org:app, db://ann:key@a.org or logo@2x.png. */
const MAIL = new RegExp(
  "(?<![\\p{Cased}\\d@./\\\\|+=%-][_~']{0,3})" +
    "([\\p{Cased}\\d][\\p{Cased}\\d._%+'-]{0,63}@(?!\\dx\\.)(?<!://\\S{1,128})" +
    "(?:[\\p{Cased}\\d-]{1,63}\\.){1,8}\\p{Cased}{2,24})" +
    "(?![.-]?[\\p{Cased}\\d@]|:\\S)",
  "u",
);
/** A word that people could take for an address, also with a false dot. */
const LIKE_ADDRESS = /[\p{L}\p{N}][.·۔܁܂ꓸ]\p{L}|[a-z]。[a-z]|\d\.\d+\.\d+\.\d|:\/\/|^\.\p{L}/u;

const OPENED_BY = { ")": "(", "]": "[", "}": "{" };
/** At the end of an address, these belong to the sentence around it. */
const SENTENCE = ".,;:!?'*`([{";

/** The length of the address alone: without the end of the sentence, and
 * without a closing bracket whose opening one is before the address. */
function lengthOf(address) {
  const open = { "(": 0, "[": 0, "{": 0 };
  let length = 0;
  for (let i = 0; i < address.length; ++i) {
    const character = address[i];
    const opener = OPENED_BY[character];
    if (opener && open[opener]-- === 0) break;
    if (character in open) ++open[character];
    if (!SENTENCE.includes(character)) length = i + 1;
  }
  return length;
}

function webParts(text) {
  const parts = [];
  let end = 0;
  for (const { 0: address, index } of text.matchAll(LINK)) {
    const typed = address.slice(0, lengthOf(address));
    if (typed.endsWith("//")) continue;
    if (index > end) parts.push({ text: text.slice(end, index) });
    parts.push({ text: typed, href: typed.replace(/^www/i, "https://$&") });
    end = index + typed.length;
  }
  if (end < text.length) parts.push({ text: text.slice(end) });
  return parts;
}

function mailParts(text) {
  return !text.includes("@")
    ? { text }
    : text
        .split(MAIL)
        .map((part, i) => (i % 2 ? { text: part, href: `mailto:${part}` } : { text: part }))
        .filter(part => part.text);
}

/** Splits a text at its links: [{text, href?}]. They begin with http://,
 * https:// or www., or are mail addresses. */
export function linkParts(text) {
  return webParts(text).flatMap(part => (part.href ? part : mailParts(part.text)));
}

/** The host that the browser would visit, or the mail address. */
function targetOf(href) {
  try {
    const { host, pathname } = new URL(href);
    return host || pathname;
  } catch {
    return href;
  }
}

/** The host of https://bank.example@evil.example. Other addresses have none to show. */
export function hostAfterLogin(href) {
  return /^https?:\/\/[^/\\?#]*@([^/\\?#]*)/i.exec(href)?.[1];
}

/** A text without what people overlook: accents, invisible characters, narrow blanks. */
export function visibleForm(text) {
  return text.replace(/[\p{M}\p{Default_Ignorable_Code_Point}\u2004-\u200a\u202f\u205f]/gu, "").normalize("NFKC");
}

/** Returns where a link leads if its label names another place, and else null.
 * `label` is in its `visibleForm`. */
export function hiddenTargetOf(href, label) {
  const hostIn = word =>
    word
      .toLowerCase()
      .replace(/^[("']?(https?:\/\/|mailto:)?(www\.)?|[)"'.,;:!]{1,3}$/g, "")
      .split(/[/?#]/)[0];
  const target = targetOf(href);
  const host = hostIn(target);
  return label.split(/\s/).some(word => LIKE_ADDRESS.test(word) && hostIn(word) !== host) ? target : null;
}
