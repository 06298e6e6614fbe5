// Checks edits, deletions and reactions: each acknowledged change is in the log exactly once, and
// every message reflects its changes. Uses no nodes or sockets, so that history_test.mjs can test
// it with faulty histories.

const nameOf = (user, { ev, target, reaction }) => [user, ev, target, reaction].join(" ");

/// Whether a conversation event is something other than a message, such as an edit. Stored messages
/// have no `ev`.
const isChange = entry => entry.ev !== undefined;

/// Checks the edits, deletions and reactions that one node stores at the end, and adds each problem to
/// `found`. `changes` is [{ conv, user, ev, target, body?, reaction?, acks }]. A test makes each change
/// only once, so a late retry changes nothing.
export function checkChanges(found, changes, sends, final) {
  for (const [conv, { messages }] of final.convs) {
    const mine = new Map(changes.filter(one => one.conv === conv).map(one => [nameOf(one.user, one), one]));
    const kept = keptChanges(found, conv, messages, mine);
    for (const [name, { acks }] of mine) checkAcks(found, conv, name, acks, kept);
    const bodies = new Map(
      sends.filter(one => one.conv === conv).map(({ user, cid, body }) => [`${user} ${cid}`, body]),
    );
    for (const message of messages)
      if (!isChange(message))
        checkState(found, conv, message, kept, mine, bodies.get(`${message.from} ${message.cid}`));
  }
}

/// Returns a conversation's stored edits, deletions and reactions, keyed by `nameOf`. Adds any problems
/// to `found`.
function keptChanges(found, conv, entries, mine) {
  const kept = new Map();
  for (const entry of entries.filter(isChange)) {
    const name = nameOf(entry.from, entry);
    const where = `${conv}: seq ${entry.seq}, ${name}`;
    if (!mine.has(name)) found.push(`${where}: nobody did that`);
    if (kept.has(name)) found.push(`${where}: twice, seq ${kept.get(name).seq}`);
    if (entry.target >= entry.seq || isChange(entries[entry.target - 1] ?? entry))
      found.push(`${where}: no message is there`);
    kept.set(name, entry);
  }
  return kept;
}

function checkAcks(found, conv, name, acks, kept) {
  if (acks.length === 0) return;
  const entry = kept.get(name);
  if (!entry) return found.push(`${conv}: lost: ${name}, acknowledged`);
  for (const { changed, seq, id, ts } of acks)
    if (
      changed && // if false, an earlier attempt had already made the change
      (seq !== entry.seq || id !== entry.id || ts !== entry.ts)
    )
      found.push(`${conv}: ${name}: acknowledged as seq ${seq} id ${id}, kept as seq ${entry.seq} id ${entry.id}`);
}

/// Checks that a message's final state reflects its changes.
function checkState(found, conv, message, kept, mine, sent) {
  const of = ev => [...kept].filter(([, entry]) => entry.ev === ev && entry.target === message.seq);
  const [edit] = of("message.edited");
  const [deletion] = of("message.deleted");
  const reactions = deletion ? [] : of("message.reaction").map(([, { reaction, from }]) => `${reaction} of ${from}`);
  const shown = Object.entries(message.reactions ?? {}).flatMap(([reaction, users]) =>
    users.map(user => `${reaction} of ${user}`),
  );
  const where = `${conv}: message ${message.seq}`;
  const body = deletion ? undefined : edit ? mine.get(edit[0])?.body : sent;
  const differ = (what, is, wanted) => {
    if (JSON.stringify(is) !== JSON.stringify(wanted))
      found.push(`${where}: ${what} is ${JSON.stringify(is)} and not ${JSON.stringify(wanted)}`);
  };
  differ("its body", message.body, body);
  differ("edited", message.edited, deletion ? message.edited : edit?.[1].ts);
  differ("deleted", message.deleted, deletion?.[1].ts);
  differ("the list of reactions", shown.toSorted(), reactions.toSorted());
}
