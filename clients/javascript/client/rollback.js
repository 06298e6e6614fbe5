// Protects the client against a server whose data was rolled back, for example to a
// VM snapshot. Such a server reuses seqs, but never ids. See "Detecting a rollback" in
// docs/reference/protocol/sync.md.

import { CaucusError } from "./errors.js";
import { hasVersion11 } from "./versions.js";

/**
 * Maximum number of conversations to try when checking whether the server's data was rolled back. If the user can read
 * none of them, the client assumes that there was no rollback.
 */
const CANDIDATES_MAX = 10;
const MESSAGE_OPS = ["msg.edit", "msg.delete", "msg.react", "msg.pin", "msg.act", "msg.close", "msg.report"];

/** Whether the server can verify that the message at a command's `seq` has the expected `id`. */
export const acceptsIds = hasVersion11;

/** Returns the latest event of each recently active conversation as [{conv, seq, id}], newest first. */
export function newestEntries(conversations) {
  return [...conversations.values()]
    .flatMap(({ conv, log, last }) => {
      const { seq, id } = (last?.seq > log.newest?.seq ? last : (log.newest ?? last)) ?? {};
      return id ? { conv, seq, id } : [];
    })
    .sort((a, b) => b.id.length - a.id.length || (a.id < b.id ? 1 : -1))
    .slice(0, CANDIDATES_MAX);
}

/**
 * Detects a rollback of the server's data by checking that the server still has the newest readable conversation event
 * in `entries`. One event is enough: a rollback that lost an older event also lost the newest. Calls
 * `onUnreadable(conv)` for each conversation that the user can no longer read. Throws on a temporary error.
 */
export async function isRolledBack(connection, entries, onUnreadable) {
  for (const { conv, seq, id } of entries) {
    const read = linearizable =>
      connection
        .request("msg.history", { conv, after: seq - 1, limit: 1, entries: true, linearizable })
        .catch(error => (error.retry ? Promise.reject(error) : null));
    let page = await read();
    if (page?.first_seq <= seq && page.messages[0]?.id !== id) page = await read(true); // rules out replica lag
    if (!page) onUnreadable(conv);
    else if (page.first_seq <= seq) return page.messages[0]?.id !== id;
  }
  return false;
}

/** Returns the names of the seq and id fields that identify a command's target message. */
function targetFieldsOf(op) {
  return op === "msg.send" ? ["reply_to", "reply_to_id"] : MESSAGE_OPS.includes(op) ? ["seq", "id"] : [];
}

/**
 * Adds the target message's id to commands, so that a queued command cannot hit another message that got the same seq
 * after the server's data was rolled back.
 */
export class Preconditions {
  #client;
  #socket;
  #isVerified;

  /** `isVerified()` returns whether the client has finished checking that the server's data was not rolled back. */
  constructor(client, socket, isVerified) {
    this.#client = client;
    this.#socket = socket;
    this.#isVerified = isVerified;
  }

  /** Adds the target message's id to a command's `fields`, if that message is loaded and `fields` has no id. */
  add(op, fields) {
    const [seqField, idField] = targetFieldsOf(op);
    const id = idField && (fields[idField] ?? this.#loadedId(fields.conv, fields[seqField]));
    return id ? { ...fields, [idField]: id } : fields;
  }

  /** Sends a command once. If the server cannot verify the target message's id, the client does so first. */
  request(op, fields) {
    const [seqField, idField] = targetFieldsOf(op);
    if (!idField || !fields[idField] || acceptsIds(this.#client)) return this.#socket.request(op, fields);
    const { [idField]: id, ...others } = fields;
    const { conv, [seqField]: seq } = fields;
    const send = () => this.#socket.request(op, others);
    if ((this.#isVerified() && this.#loadedId(conv, seq) === id) || !this.#client.knows("msg.get")) return send();
    return this.#socket.request("msg.get", { conv, seqs: [seq] }).then(({ messages }) => {
      if (messages.some(message => message.id !== id))
        throw new CaucusError("message_not_found", "The message no longer exists.");
      return send();
    });
  }

  #loadedId(conv, seq) {
    const one = this.#client.conversations.get(conv);
    return (one?.last?.seq === seq ? one?.last : one?.log.at(seq))?.id;
  }
}
