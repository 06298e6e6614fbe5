// Helpers that list a conversation's events (messages, edits, reactions and so on) as one client sees them.
import assert from "node:assert/strict";

/// Returns the conversation events that were pushed to a client. Messages lose their `ev` field, so
/// that they can be compared with `msg.history` results.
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

/// Fetches all stored events of a conversation, oldest first.
export async function history(client, conv) {
  const { messages, more } = await client.ask("msg.history", { conv, after: 0, limit: 100, entries: true });
  assert.equal(more, false);
  return messages;
}
