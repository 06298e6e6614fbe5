// Cuts the words around a match out of a message.

import { beginningOf } from "../ui/format.js";

const BEFORE_MAX = 30;
const PART_MAX = 200;

/** The last words of a text, without half a character. */
function endOf(text) {
  const characters = [...text];
  return characters.length <= BEFORE_MAX ? text
    : `…${characters.slice(-BEFORE_MAX).join("").replace(/^\S*\s(?=\S)/, "")}`;
}

/** Returns texts, of which every second one is a match. They come from the
 * message's text, or else from the name of the first file that matches. */
export function contextOf({ body, files, matches }) {
  const { file } = matches[0];
  const bytes = new TextEncoder().encode(
    file === undefined ? body.text : files[file].name);
  const edges = [0, ...matches.filter(place => place.file === file)
    .flatMap(({ start, end }) => [start, end])];
  return edges.map((edge, i) => {
    const part = new TextDecoder().decode(bytes.subarray(edge, edges[i + 1]));
    return i === 0 ? endOf(part) : beginningOf(part, PART_MAX);
  });
}
