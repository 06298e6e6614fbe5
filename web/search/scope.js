// The `in:GROUP` search operator, and the wider search that is offered when nothing is found.

import { t } from "../i18n/i18n.js";
import { foldName } from "../ui/names.js";

/** Matches a quoted phrase, in which `in:` is ordinary text, or the operator with a quoted or unquoted title. */
const TOKEN = /["“„][^"“”]*["“”]?|(?<!\S)in:\s*#?(?:["“„]([^"“”]*)["“”]?|(\S*))/gi;
/** A wider search shortens each word by up to this many letters, but keeps at least STEM_MIN. */
const ENDING_MAX = 3;
const STEM_MIN = 4;

/** Resolves `in:` in the text of a search query. Returns {fields} with `conv`, or {hint}. */
export async function resolveScope(store, query) {
  const match = [...query.text.matchAll(TOKEN)].find(([, quoted, word]) => (quoted ?? word) !== undefined);
  if (!match || query.conv) return { fields: query };
  const name = (match[1] ?? match[2]).trim();
  await store.loadAllConversations();
  const titled = store.sorted().map(one => ({ conv: one.conv, title: foldName(store.titleOf(one)) }));
  const exact = titled.filter(({ title }) => title === foldName(name));
  const found = exact.length > 0 ? exact : titled.filter(({ title }) => name && title.startsWith(foldName(name)));
  if (found.length === 0) return { hint: t("You are not in a conversation named “{name}”.", { name }) };
  if (exact.length === 0 && found.length > 1)
    return { hint: t("Several conversations match “{name}”. Type more of the name.", { name }) };
  const text = `${query.text.slice(0, match.index)}${query.text.slice(match.index + match[0].length)}`.trim();
  return text ? { fields: { ...query, conv: found[0].conv, text } } : { hint: t("Add the words to search for.") };
}

/** Drops the words' endings, so that "policies" also finds "policy": the server matches the beginnings of words. */
export function widen(text) {
  return text.replace(/(?:from|in):\s*(?:["“„][^"“”]*["“”]?|\S*)|["“„”]|([\p{L}\p{M}]+)/giu, (whole, word) => {
    if (!word) return whole.length === 1 ? "" : whole;
    const letters = [...word];
    return letters.slice(0, Math.max(STEM_MIN, letters.length - ENDING_MAX)).join("");
  });
}
