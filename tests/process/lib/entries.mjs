// The entries of a conversation, as one client sees them.
import assert from "node:assert/strict";

/// The entries of a conversation that a client got as events. Messages have no
/// `ev`, as in pages of history.
export function told(client, conv) {
  return client.events
    .filter(e => e.conv === conv && e.seq !== undefined)
    .map(({ ev, ...rest }) => (ev === "message" ? rest : { ev, ...rest }));
}

export async function hears(client, conv, seq) {
  await client.event(`entry ${seq}`, e => e.conv === conv && e.seq === seq);
  return client.events.find(e => e.conv === conv && e.seq === seq);
}

export async function group(owner, members, more = {}) {
  const { conv } = await owner.ask("conv.create", { kind: "group", title: "club", members, ...more });
  return conv;
}

/// Returns all entries, oldest first.
export async function history(client, conv) {
  const { messages, more } = await client.ask("msg.history", { conv, after: 0, limit: 100, entries: true });
  assert.equal(more, false);
  return messages;
}
