// Finds web addresses in what people write. Looks at each character a
// fixed number of times, so that no text takes long.

/** An address ends before a blank, a quote, or punctuation that no address has,
 * such as “, （ or 。. It may have letters of all scripts. */
const LINK = new RegExp("(?:https?://[\\p{L}\\p{N}\\p{So}\\[]"
  + "|(?<![a-z0-9@./-])www\\.[\\p{L}\\p{N}])"
  + "[^\\s\\p{C}\"<>“”„«»‹›‘’‚…‥、。〈〉《》「」『』【】〔〕〖〗！，．：；？（）［］"
  + "｛｝｡｢｣､،؛؟۔।॥]*", "giu");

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
    if (opener && open[opener]-- === 0)
      break;
    if (character in open)
      ++open[character];
    if (!SENTENCE.includes(character))
      length = i + 1;
  }
  return length;
}

/** Splits a text at its links: [{text, href?}]. They begin with http://,
 * https:// or www. */
export function linkParts(text) {
  const parts = [];
  let end = 0;
  for (const { 0: address, index } of text.matchAll(LINK)) {
    const typed = address.slice(0, lengthOf(address));
    if (typed.endsWith("//"))
      continue;
    if (index > end)
      parts.push({ text: text.slice(end, index) });
    parts.push({ text: typed, href: typed.replace(/^www/i, "https://$&") });
    end = index + typed.length;
  }
  if (end < text.length)
    parts.push({ text: text.slice(end) });
  return parts;
}
