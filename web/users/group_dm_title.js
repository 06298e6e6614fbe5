// Names group direct messages so that they can be told apart. After a member has left, one can have the same members as
// another, or as a direct message.

import { listText, numberText, t } from "../i18n/i18n.js";

/**
 * @typedef {{conv: string, groupDm: boolean, participants: string[]}} Conversation
 * @typedef {{me: string, conversations: Map<string, Conversation>}} Client
 */

/**
 * The ids of the group direct messages by their members. Kept only during one render, which may ask for every title.
 * @type {WeakMap<Client, Map<string, string[]>>}
 */
const indexes = new WeakMap();

/** @param {Conversation} conversation */
const keyOf = ({ participants }) => participants.toSorted().join();

/** @param {Client} client */
function indexOf(client) {
  const index = indexes.get(client) ?? new Map();
  if (indexes.has(client)) return index;
  for (const one of client.conversations.values())
    if (one.groupDm) index.set(keyOf(one), [...(index.get(keyOf(one)) ?? []), one.conv].sort());
  indexes.set(client, index);
  queueMicrotask(() => indexes.delete(client));
  return index;
}

/**
 * @param {Conversation} conversation
 * @param {Client} client
 * @param {(user: string) => string} nameOf
 */
export function groupDmTitle(conversation, client, nameOf) {
  const others = conversation.participants.filter(user => user !== client.me).map(nameOf);
  const title =
    others.length > 1 ? listText(others) : others.length > 0 ? t("{name} (group)", { name: others[0] }) : t("Only you");
  const place = indexOf(client).get(keyOf(conversation))?.indexOf(conversation.conv);
  return place > 0 ? `${title} (${numberText(place + 1)})` : title;
}
