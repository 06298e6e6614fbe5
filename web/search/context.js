// Cuts the words around a match out of a message.

import { beginningOf, textOf } from "../ui/format.js";
import { parseMessage, plainText, summaryOf } from "../ui/markdown.js";

const BEFORE_MAX = 30;
const MATCH_MAX = 200;
const PART_MAX = 200;
/** More than a result has room for. */
const PARTS_MAX = 101;

/** The last words of a text, without half a character. */
function endOf(text) {
  const characters = [...text];
  return characters.length <= BEFORE_MAX
    ? text
    : `…${characters
        .slice(-BEFORE_MAX)
        .join("")
        .replace(/^\S*\s(?=\S)/, "")}`;
}

const LETTER = "[\\p{Cased}\\d]";
const isLetter = character => new RegExp(LETTER, "u").test(character ?? "");

/** Finds a match again after its formatting is gone. "art" is not marked in
 * "party", but "Art" is in "PopArt" if the node found it there. */
function patternOf(match, before) {
  const characters = [...match].slice(0, MATCH_MAX);
  const words = characters
    .join("")
    .split(/[*_~`]{0,3}\s+[*_~`]{0,3}/)
    .map(word => word.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"));
  const start = !isLetter(characters[0]) ? "" : isLetter(before) ? `(?<=${before})` : `(?<!${LETTER})`;
  const endsWord = characters.length < MATCH_MAX && isLetter(characters.at(-1));
  return start + words.join("[*_~`]{0,3}\\s[*_~`]{0,3}") + (endsWord ? `(?!${LETTER})` : "");
}

/** Returns texts, of which every second one is a match. They come from the
 * message's text without its formatting, or else from the name of the first file
 * that matches. `nameOf(id)` names the people whom it mentions. */
export function contextOf(message, nameOf) {
  const { files, matches } = message;
  if (!matches?.length) return [summaryOf(message, PART_MAX, nameOf)];
  const { file } = matches[0];
  const source = file === undefined ? textOf(message) : files[file].name;
  const text = file === undefined ? plainText(parseMessage(message), nameOf) : source;
  // The node's places count the formatting too, so find their words again.
  const bytes = new TextEncoder().encode(source);
  const read = (start, end) => new TextDecoder().decode(bytes.subarray(Math.max(start, 0), end));
  const patterns = matches
    .filter(place => place.file === file)
    .sort((a, b) => b.end - b.start - (a.end - a.start))
    .map(({ start, end }) => patternOf(read(start, end), [...read(start - 4, start)].at(-1)));
  const parts = text.split(new RegExp(`(${patterns.join("|")})`, "iu"), PARTS_MAX);
  // The only match may be hidden, such as the address of a link.
  return parts.map((part, i) => (i === 0 && parts.length > 1 ? endOf(part) : beginningOf(part, PART_MAX)));
}
