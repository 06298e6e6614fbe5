// Detects URLs and email addresses in message text. Runs in linear time, so that no input can freeze the page.

/** A URL may contain letters of any script. It ends at whitespace, a quote, or punctuation such as “, （ or 。. */
const LINK = new RegExp(
  "(?:https?://[\\p{L}\\p{N}\\p{So}\\[]" +
    "|(?<![a-z0-9@./-])www\\.[\\p{L}\\p{N}])" +
    '[^\\s\\p{C}"<>“”„«»‹›‘’‚…‥、。〈〉《》「」『』【】〔〕〖〗！，．：；？（）［］' +
    "｛｝｡｢｣､،؛؟۔।॥]*",
  "giu",
);

/** Matches email addresses, but not the mention @ann@a.org, git@a.org:app, db://ann:key@a.org or logo@2x.png. */
const MAIL = new RegExp(
  "(?<![\\p{Cased}\\d@./\\\\|+=%-][_~']{0,3})" +
    "([\\p{Cased}\\d][\\p{Cased}\\d._%+'-]{0,63}@(?!\\dx\\.)(?<!://\\S{1,128})" +
    "(?:[\\p{Cased}\\d-]{1,63}\\.){1,8}\\p{Cased}{2,24})" +
    "(?![.-]?[\\p{Cased}\\d@]|:\\S)",
  "u",
);
/** Matches a word that looks like a URL or domain, even if it uses a look-alike character for the dot. */
const LIKE_ADDRESS = /[\p{L}\p{N}][.·۔܁܂ꓸ]\p{L}|[a-z]。[a-z]|\d\.\d+\.\d+\.\d|:\/\/|^\.\p{L}/u;

const OPENED_BY = { ")": "(", "]": "[", "}": "{" };
/** Trailing punctuation that belongs to the sentence rather than to the URL. */
const SENTENCE = ".,;:!?'*`([{";

/** Returns the length of a matched URL, excluding trailing punctuation and any unbalanced closing bracket. */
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

/** Splits text into [{text, href?}]. Links start with http://, https:// or www., or are email addresses. */
export function linkParts(text) {
  return webParts(text).flatMap(part => (part.href ? part : mailParts(part.text)));
}

/** Returns a link's real host, or the email address of a mailto: link. */
function targetOf(href) {
  try {
    const { host, pathname } = new URL(href);
    return host || pathname;
  } catch {
    return href;
  }
}

/** Returns the real host of a URL that could mislead readers, or undefined. Such a URL has
 * credentials (https://bank.example@evil.example), or non-ASCII letters in its host, which can
 * imitate Latin letters. Those hosts are returned in Punycode. */
export function disguisedHostOf(href) {
  if (!/^https?:\/\/[^/\\?#]*[@\P{ASCII}]/u.test(href.toLowerCase())) return undefined;
  const target = targetOf(href);
  return target === href ? undefined : target; // an invalid URL has no host
}

/** Strips characters that are easy to overlook: combining marks, invisible characters and narrow spaces. */
export function visibleForm(text) {
  return text.replace(/[\p{M}\p{Default_Ignorable_Code_Point}\u2004-\u200a\u202f\u205f]/gu, "").normalize("NFKC");
}

/**
 * Phishing protection: returns a link's real host if its label looks like a different URL, and otherwise null. `label`
 * must be normalised with `visibleForm`.
 */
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
