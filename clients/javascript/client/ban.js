// Bans a user from a group, and can delete their last day of messages. It is a function rather than a method so that
// bundlers can tree-shake it. caucus.d.ts documents it, and clients/python/src/caucus_chat/ban.py is its twin.

import { checkedClient, checkedFields, checkedOptions } from "./checks.js";
import { CaucusError, throwIfAborted } from "./errors.js";

/** @typedef {import("../caucus.js").CaucusClient} Client */
/** @typedef {import("../caucus.js").BanOptions} BanOptions */
/** @typedef {{seq: number, id: string, from?: string, ts: number, ev?: string, deleted?: number, imported?: boolean}} Line */

const DAY_MS = 86_400_000;
const PAGE_MAX = 100;
/** Hides most of the round trips, and leaves room for the client's other commands. */
const CONCURRENT_DELETIONS = 8;

/** @type {(error: unknown, code: string) => boolean} */
const hasCode = (error, code) => error instanceof CaucusError && error.code === code;

/**
 * A ban requires a member record, which the author of an imported message may lack. In that case, a timeout that ends
 * immediately (`conv.mute`) creates the record first.
 * @param {Client} client
 * @param {string} conv
 * @param {string} user
 */
async function removeUser(client, conv, user) {
  try {
    return await client.removeMembers(conv, [user]);
  } catch (error) {
    if (!hasCode(error, "not_member")) throw error;
    await client.mute(conv, user, Math.round(client.nodeTime()));
    return client.removeMembers(conv, [user]);
  }
}

/**
 * Whether the history begins at `firstSeq` because the caller joined there, and not because of retention.
 * @param {Client} client
 * @param {string} conv
 * @param {number} firstSeq
 */
async function hidesHistory(client, conv, firstSeq) {
  return firstSeq > 1 && (await client.persist("conv.info", { conv })).joined_after === firstSeq - 1;
}

/**
 * Reads the history backwards, because search may be off. Returns the user's messages, the newest first, and whether
 * the period reaches into history that is hidden from the caller.
 * @param {Client} client
 * @param {{conv: string, user: string, since: number, signal?: AbortSignal}} wanted
 */
async function findMessages(client, { conv, user, since, signal }) {
  /** @type {Line[]} */
  const found = [];
  // The first page must include every message that was accepted before the removal.
  /** @type {{linearizable: true} | {before: number, seen: number}} */
  let position = { linearizable: true };
  for (let seen = 0; ; ) {
    throwIfAborted(signal);
    /** @type {import("../protocol.js").Page} */
    const page = await client.persist("msg.history", { conv, limit: PAGE_MAX, ...position });
    const lines = /** @type {Line[]} */ (page.messages);
    found.push(...lines.filter(line => !line.ev && line.from === user && line.ts >= since && !line.deleted).reverse());
    // An imported message can be older than the messages before it.
    const older = lines.filter(({ ts }) => ts < since);
    if (older.some(({ imported }) => !imported) || (older.length > 0 && older.length === lines.length))
      return { found, isCut: false };
    if (!page.more) return { found, isCut: await hidesHistory(client, conv, page.first_seq ?? 1) };
    seen ||= page.to_seq;
    position = { before: page.from_seq, seen };
  }
}

/**
 * After an error, starts no further deletion, but still counts those in flight.
 * @param {Client} client
 * @param {string} conv
 * @param {Line[]} messages
 * @param {BanOptions} options
 */
async function deleteAll(client, conv, messages, { onProgress, signal }) {
  // The oldest go first, because they would drop out of the 24 hours of a later attempt.
  const queue = [...messages];
  /** @type {unknown[]} */
  const errors = [];
  let deleted = 0;
  const report = () => onProgress?.({ deleted, remaining: messages.length - deleted });
  async function deleteQueued() {
    while (queue.length > 0 && errors.length === 0) {
      throwIfAborted(signal);
      const { seq, id } = /** @type {Line} */ (queue.pop());
      await client.deleteMessage(conv, seq, { id }).catch(error => {
        if (!hasCode(error, "message_not_found")) throw error; // it has expired meanwhile
      });
      ++deleted;
      report();
    }
  }
  report();
  await Promise.all(
    Array.from({ length: CONCURRENT_DELETIONS }, () => deleteQueued().catch(error => errors.push(error))),
  );
  if (errors.length > 0) throw errors[0];
  return { deleted };
}

/**
 * @param {Client} client
 * @param {string} conv
 * @param {string} user
 * @param {BanOptions} [options]
 */
export async function ban(client, conv, user, options = {}) {
  const { deleteMessages, onProgress, signal } = checkedOptions(options, "deleteMessages", "onProgress", "signal");
  checkedClient(client, "ban");
  checkedFields({ conv, user });
  if (typeof (deleteMessages ?? false) !== "boolean") throw new TypeError("deleteMessages must be true or false");
  if (user === client.me) throw new CaucusError("bad_request", "You cannot ban yourself.");
  throwIfAborted(signal);
  // A repeated removal stores no event, and so has no `ts`.
  const { ts = client.nodeTime() } = await removeUser(client, conv, user);
  if (!deleteMessages) return { deleted: 0 };
  onProgress?.({ deleted: 0, remaining: null });
  const { found, isCut } = await findMessages(client, { conv, user, since: ts - DAY_MS, signal });
  const { deleted } = await deleteAll(client, conv, found, options);
  if (!isCut) return { deleted };
  onProgress?.({ deleted, remaining: null });
  throw new CaucusError("forbidden", "Messages from before you joined may remain, because they are hidden from you.");
}
