// The `from:NAME` search operator. The server filters by user id, so the web client resolves the name first.

import { t } from "../i18n/i18n.js";
import { foldName, isUserId } from "../ui/names.js";
import { findSender, joinWords as join } from "./operators.js";

/** The most users that are offered for an ambiguous name. Finding the others takes a longer name. */
const CHOICES_MAX = 6;

/** Splits a search text at its first `from:`. Returns {before, name, hasAt, after: words}, or null without one. */
function parseSender(text) {
  const operator = findSender(text);
  return operator && { ...operator, name: operator.value, hasAt: operator.sign === "@" };
}

/** Returns the best matches among `profiles` as [{user, text}], where `text` is the rest of the search text. */
function bestMatches({ before, name, hasAt, after }, profiles) {
  const wanted = foldName(name);
  const matches = profiles.map(({ user, name: displayName = "", isFound }) => {
    const full = foldName(displayName);
    // An unquoted display name continues in the next words: `from:Ben Ott billing`.
    const extraWords = after.findIndex((_, i) => foldName(join(name, after.slice(0, i + 1))) === full) + 1;
    const words = ` ${foldName(user)} ${full} `;
    const rank = [
      hasAt && user === name,
      extraWords > 0,
      user === name,
      foldName(user) === wanted,
      full === wanted && full.includes(" "),
      words.includes(` ${wanted} `),
      words.includes(` ${wanted}`) || isFound,
    ].indexOf(true);
    return { user, rank, extraWords, text: join(before, after.slice(extraWords)) };
  });
  const best = matches.reduce((least, { rank }) => (rank < 0 ? least : Math.min(least, rank)), Infinity);
  return [...new Map(matches.filter(({ rank }) => rank === best).map(match => [match.user, match])).values()];
}

async function searchProfiles(store, { name, after }, scope) {
  const search = text => store.profiles.search({ ...scope, text });
  const { profiles, more } = await search(name);
  const narrowed = more && after.length > 0 ? (await search(join(name, after[0]))).profiles : [];
  return [...profiles, ...narrowed].map(profile => ({ ...profile, isFound: true }));
}

async function findMatches(store, parsed, conv) {
  const { client, profiles, me } = store;
  const { before, name, hasAt, after } = parsed;
  if (!hasAt && name.toLowerCase() === "me") return [{ user: me, text: join(before, after) }];
  const members = conv ? await searchProfiles(store, parsed, { conv, with_disabled: true }) : [];
  if (members.length > 0 && !hasAt) return bestMatches(parsed, members);
  await store.wantContacts();
  const known = [me, ...store.knownUsers()];
  const hasDirectory = client.hello.directory !== "off" && store.may("find");
  if (!hasDirectory) await profiles.load(known);
  // The directory omits bots and disabled users, so also look the name up as a user id.
  const [listed, exact] = await Promise.all([
    hasDirectory ? searchProfiles(store, parsed) : [],
    isUserId(name) ? client.profiles([...new Set([name, name.toLowerCase()])]) : { profiles: [] },
  ]);
  const cached = known.map(user => ({ user, name: profiles.loadedNameOf(user) }));
  return bestMatches(parsed, [...members, ...cached, ...exact.profiles, ...listed]);
}

/**
 * Resolves `from:` in the text of a search query. Returns {fields} for `msg.search`, or {hint, choices?} if the name
 * does not identify one user. Each choice is {user, text}, with the search text that selects the user. `typed` is
 * the whole search text, whose other operators a choice must keep.
 */
export async function resolveSender(store, query, typed = query.text) {
  const parsed = parseSender(query.text);
  if (!parsed) return { fields: query };
  const { name, after } = parsed;
  if (!name || parseSender(join(after)))
    return { hint: t("Enter one sender, for example {example}.", { example: `from:${store.me}` }) };
  const matches = await findMatches(store, parsed, query.conv);
  if (matches.length === 0) return { hint: t("There is no user named {name}.", { name }) };
  if (matches.length === 1) return { fields: { ...query, from: matches[0].user, text: matches[0].text } };
  const whole = parseSender(typed);
  return {
    hint: t("Several users match “{name}”. Choose one.", { name }),
    choices: matches.slice(0, CHOICES_MAX).map(({ user, extraWords }) => ({
      user,
      text: `from:@${user} ${join(whole.before, whole.after.slice(extraWords))}`,
    })),
  };
}
