// Finds emoji by their codes and words. Plain functions; `table` is that of
// bundler/emoji_table.js.

/** Needs two characters, so that :D and :-P stay. 10:30 and std::cat are no codes. */
const CODE = /(?<![\p{L}\p{N}:/=]):(?!-[a-z])([a-z0-9_+-]{2,60})(:?)$/iu;

/** The code before the caret: {start, code, isClosed}, or null. `start` is the
 * position of its first colon. Nothing between backticks is a code. */
export function codeAt(text, caret) {
  const before = text.slice(0, caret);
  const match = CODE.exec(before);
  if (!match || before.match(/`+/g)?.length % 2 === 1) return null;
  return { start: match.index, code: match[1].toLowerCase(), isClosed: match[2] === ":" };
}

/** The entries in which each word of `query` begins a word. An exact code comes
 * first, then other codes, then names, then related words. */
export function searchEmoji(table, query) {
  const words = query
    .toLowerCase()
    .split(/[\s_:]+/)
    .filter(Boolean);
  const code = words.join("_");
  const hasWords = text => words.every(word => text.includes(` ${word}`));
  const ranks = [[], [], [], []];
  for (const entry of table) {
    const { codes, label, tags } = entry;
    const names = ` ${label} ${codes}`.toLowerCase().replace(/[_,]/g, " ");
    const rank = [
      codes.includes(code),
      codes.some(known => known.startsWith(code)),
      hasWords(names),
      hasWords(`${names} ${tags}`),
    ].indexOf(true);
    ranks[rank]?.push(entry);
  }
  return ranks.flat();
}
