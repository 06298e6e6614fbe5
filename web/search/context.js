// Builds the highlighted snippet for a search result.

import { beginningOf, textOf } from "../ui/format.js";
import { parseMessage, plainText, summaryOf } from "../ui/markdown.js";

const BEFORE_MAX = 30;
const MATCH_MAX = 200;
const PART_MAX = 200;
/** Maximum number of snippet segments, which is more than a result row can display. */
const PARTS_MAX = 101;

/** Returns the last few words of `text`, without splitting a character. */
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

/**
 * Builds a regex that finds a word that the server's search matched, in the message text with its Markdown removed. It
 * respects word boundaries: "art" is not highlighted in "party", but "Art" is in "PopArt" if the server matched it
 * there.
 */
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

/** Returns a regex for the matched words in the message's text, or in the name of the file with index `file`. */
export function patternOfMatches(message, file = undefined) {
  // The server's byte offsets refer to the Markdown source, so the words must be found again in the plain text.
  const bytes = new TextEncoder().encode(file === undefined ? textOf(message) : message.files[file].name);
  const read = (start, end) => new TextDecoder().decode(bytes.subarray(Math.max(start, 0), end));
  const patterns = (message.matches ?? [])
    .filter(place => place.file === file)
    .sort((a, b) => b.end - b.start - (a.end - a.start))
    .map(({ start, end }) => patternOf(read(start, end), [...read(start - 4, start)].at(-1)));
  return patterns.length > 0 ? new RegExp(`(${patterns.join("|")})`, "iu") : null;
}

/**
 * Returns the snippet as a list of strings, with the matches at odd indices. The source is the message's plain text, or
 * the name of the first matching file. `nameOf(id)` returns a mentioned user's display name.
 */
export function contextOf(message, nameOf) {
  const { files, matches } = message;
  if (!matches?.length) return [summaryOf(message, PART_MAX, nameOf)];
  const { file } = matches[0];
  const text = file === undefined ? plainText(parseMessage(message), nameOf) : files[file].name;
  const parts = text.split(patternOfMatches(message, file), PARTS_MAX);
  // There may be no visible match, for example if the search matched a link's URL.
  return parts.map((part, i) => (i === 0 && parts.length > 1 ? endOf(part) : beginningOf(part, PART_MAX)));
}
