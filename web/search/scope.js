// The `in:CONVERSATION` search operator.

import { t } from "../i18n/i18n.js";
import { foldName } from "../ui/names.js";
import { findOperator, joinWords as join } from "./operators.js";

/** Ignores what people leave out or vary when they type a title: a leading "#" or emoji, and dashes for spaces. */
function plainOf(name) {
  const folded = foldName(name);
  return folded.replace(/[^\p{L}\p{N}]+/gu, " ").trim() || folded;
}

/** Returns each conversation as {conv, peer, names}. A direct message also goes by its user's id and display name. */
async function listConversations(store) {
  await store.loadAllConversations();
  const all = store.sorted();
  await store.profiles.load([...new Set(all.flatMap(one => one.peer ?? (one.groupDm ? one.participants : [])))]);
  return all.map(one => {
    const { conv, peer } = one;
    const aliases = peer ? [peer, store.profiles.loadedNameOf(peer), peer === store.me && "me"] : [];
    return { conv, peer, names: [store.titleOf(one), ...aliases].filter(Boolean) };
  });
}

/** Returns {found, rest}: the best matches, and the words after the name. Returns {hint} if there is no clear match. */
function findConversations({ sign, value, after }, all) {
  const named = isMatch => all.filter(({ names }) => names.some(isMatch));
  const direct = all.filter(({ peer }) => sign === "@" && peer === value);
  if (direct.length > 0) return { found: direct, rest: after };
  // An unquoted title continues in the next words: `in:Cat Diaz zeppelin`. The longest title wins.
  for (let count = after.length; value && count >= 0; --count)
    for (const fold of [name => foldName(name).replace(/^#/, ""), plainOf]) {
      const wanted = fold(join(value, after.slice(0, count)));
      const found = named(name => fold(name) === wanted);
      // A word such as "🎉" or "->" is no part of the title, although `plainOf` ignores it.
      const isWhole = count === 0 || fold(join(value, after.slice(0, count - 1))) !== wanted;
      if (found.length > 0 && isWhole) return { found, rest: after.slice(count) };
    }
  const wanted = plainOf(value);
  const starting = named(name => wanted && plainOf(name).startsWith(wanted));
  const found = starting.length > 0 ? starting : named(name => wanted && plainOf(name).includes(` ${wanted}`));
  if (found.length === 0) return { hint: t("You are not in a conversation named “{name}”.", { name: value }) };
  return new Set(found.map(({ names }) => plainOf(names[0]))).size > 1
    ? { hint: t("Several conversations match “{name}”. Type more of the name.", { name: value }) }
    : { found, rest: after };
}

/** Resolves each `in:` in a search text. Returns {text, convs}, where `text` is the rest, or {hint}. */
export async function resolveScope(store, text) {
  const convs = new Set();
  let all;
  for (let operator; (operator = findOperator(text, name => name === "in")); ) {
    const { found, rest, hint } = findConversations(operator, (all ??= await listConversations(store)));
    if (hint) return { hint };
    for (const { conv } of found) convs.add(conv);
    text = join(operator.before, rest);
  }
  return { text, convs: [...convs] };
}
