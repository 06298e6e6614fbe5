// Finds the conversations and people to which a message can be forwarded.

import { foldName } from "../ui/names.js";

/** With more matches, the user has to type a name. */
const CONVERSATIONS_MAX = 30;

/**
 * `one` is absent for a direct conversation that is not loaded, and may not exist yet.
 * @typedef {{key: string, title: string, one?: any, peer?: string | null}} Target
 */

/**
 * The permissions of a conversation are loaded only once it has been opened. Until then, its other fields must do.
 * @param {any} store
 * @param {any} one
 * @param {string[]} needed
 */
function mayPost(store, { peer, rights, readOnly, role, mutedUntil }, needed) {
  if (peer && (store.blocks.has(peer) || store.profiles.isRemoved(peer))) return false;
  if (rights) return needed.every(right => rights.includes(right));
  const isReadOnly = readOnly === "all" || (readOnly === "members" && (Boolean(peer) || role === "member"));
  return !isReadOnly && !(mutedUntil > store.client.nodeTime());
}

/**
 * Returns the targets that match `text`: Saved messages, the conversations by activity, and then `users`.
 * @param {any} store
 * @param {{text: string, users: string[], hasFiles: boolean}} query
 * @returns {Target[]}
 */
export function findTargets(store, { text, users, hasFiles }) {
  /** @type {any[]} */
  const all = store.sorted();
  const needed = hasFiles ? ["send", "upload"] : ["send"];
  const wanted = foldName(text.replace(/^[@#]/, ""));
  const directs = new Map(all.map(one => [one.peer, one]));
  /** @type {(one: any, peer?: string) => Target} */
  const targetOf = (one, peer = one.peer) => ({
    key: peer ? `@${peer}` : one.conv,
    title: store.titleOf(one ?? { peer }),
    one,
    peer,
  });
  /** @type {(user: string) => Target} */
  const directTarget = user => targetOf(directs.get(user), user);
  /** @type {(target: Target) => boolean} */
  const isAllowed = ({ one, peer }) =>
    one
      ? mayPost(store, one, needed)
      : ["start", ...needed].every(right => store.may(right)) && !store.blocks.has(peer);
  const matches = [directTarget(store.me), ...all.filter(({ peer }) => peer !== store.me).map(one => targetOf(one))]
    .filter(target => foldName(`${target.title} ${target.peer ?? ""}`).includes(wanted) && isAllowed(target))
    .slice(0, CONVERSATIONS_MAX);
  const others = users.filter(user => !matches.some(({ peer }) => peer === user));
  return [...matches, ...others.map(directTarget).filter(isAllowed)];
}
