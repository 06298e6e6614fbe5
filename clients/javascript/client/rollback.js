// Protects the client against a server whose data was rolled back, for example to a
// VM snapshot. Such a server reuses seqs, but never ids. See "Detecting a rollback" in
// docs/reference/protocol/sync.md.

/**
 * Maximum number of conversations to try when checking whether the server's data was rolled back. If the user can read
 * none of them, the client assumes that there was no rollback.
 */
const CANDIDATES_MAX = 10;
const MESSAGE_OPS = ["msg.edit", "msg.delete", "msg.react", "msg.pin", "msg.act", "msg.close", "msg.report"];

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

function loadedId(client, conv, seq) {
  const one = client.conversations.get(conv);
  return (one?.last?.seq === seq ? one?.last : one?.log.at(seq))?.id;
}

/**
 * Adds the target message's id to a command's `fields`, if that message is loaded and `fields` has no id. A queued
 * command then cannot hit another message that got the same seq after the server's data was rolled back.
 */
export function addTargetId(client, op, fields) {
  const [seqField, idField] = targetFieldsOf(op);
  const id = idField && (fields[idField] ?? loadedId(client, fields.conv, fields[seqField]));
  return id ? { ...fields, [idField]: id } : fields;
}
