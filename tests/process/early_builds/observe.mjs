// Reads everything that the users of a server can see. The same requests work in the builds of
// tests/early_builds/ and in this one.

export const passwords = ["the first password", "the second password"];
export const users = ["ann", "bob", "cyd", "dee", "eve", "late"];

/// Returns the rows of all pages of a list.
async function readList(client, op, field, fields = {}) {
  const rows = [];
  for (let after; ; ) {
    const page = await client.ask(op, { ...fields, after });
    rows.push(...page[field]);
    after = page.next;
    if (!after) return rows;
  }
}

/// Returns all entries of a conversation, including edits and reactions.
async function readEntries(client, conv) {
  const entries = [];
  for (let after = 0, more = true; more; after = entries.at(-1)?.seq) {
    const page = await client.ask("msg.history", { conv, after, limit: 100, entries: true });
    entries.push(...page.messages);
    more = page.more;
  }
  return entries;
}

/// Returns one user's view, by conversation. `client` needs only `ask(op, fields)`.
export async function observeUser(client) {
  const view = {
    contacts: (await readList(client, "contact.list", "contacts")).map(row => row.user),
    conversations: {},
  };
  for (const { last, ...row } of await readList(client, "conv.list", "conversations")) {
    const members = await readList(client, "conv.members", "members", { conv: row.conv });
    view.conversations[row.conv] = {
      row,
      members: members.map(({ user, role, delivered, read }) => ({ user, role, delivered, read })),
      entries: await readEntries(client, row.conv),
    };
  }
  return view;
}

/// Returns all accounts as a backend sees them.
export async function observeAccounts(client) {
  const rows = await readList(client, "user.list", "users");
  return rows.map(({ status, last_seen, ...row }) => row).sort((a, b) => (a.user < b.user ? -1 : 1));
}
