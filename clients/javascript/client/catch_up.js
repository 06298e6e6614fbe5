// Brings a client up to date with the node. At first it loads the
// whole list of conversations, later only what has changed. Also loads pages of
// older entries.

const PAGE = 100;
/** Limits of one `since`: the node accepts 1000 conversations, and the command
 * must fit into a frame. */
const SINCE_MAX = 1000;
const SINCE_BYTES_MAX = 40 * 1024;

/** Loads every page of the list. Calls `take(row)` for each row. */
export async function loadList(connection, take) {
  let after;
  do {
    const page = await connection.request(
      "conv.list", { limit: PAGE, ...(after ? { after } : {}) });
    page.conversations.forEach(take);
    after = page.next;
  } while (after);
}

/** Returns what the client has now: conv -> {seen, head}, see MessageLog. */
export function knownOf(conversations) {
  return new Map([...conversations].map(
    ({ conv, log: { seen, head } }) => [conv, { seen, head }]));
}

/** Returns `since` for the conversations after `after`, up to the limits.
 * `sync` goes through them in the same order. */
export function sinceOf(known, after = "") {
  const next = [...known.keys()].filter(conv => conv > after).sort();
  const since = {};
  let bytes = 0;
  for (const conv of next.slice(0, SINCE_MAX)) {
    // The 20 are for quotes, colon, comma and the digits of the seq.
    bytes += conv.length + 20;
    if (bytes > SINCE_BYTES_MAX)
      break;
    since[conv] = known.get(conv).seen;
  }
  return since;
}

/**
 * Loads every page of `sync`. `first`: {page, known} of the first page, if the
 * node has sent it by itself. `known()` returns what the client has.
 * `take(row, before)` stores a row with its entries; `before` is what the
 * client had of the conversation when it asked. `drop(conv)` removes a
 * conversation that the user is no longer in. If a row lacks entries, Holes
 * loads them.
 */
export async function catchUp(connection, handlers, first = null) {
  const { take, drop } = handlers;
  const ask = async after => {
    const known = handlers.known();
    return { known, page: await connection.request("sync", {
      since: sinceOf(known, after), ...(after ? { after } : {}) }) };
  };
  for (let next = first ?? await ask(); ; next = await ask(next.page.next)) {
    const { page, known } = next;
    // First, because a new conversation may have the id of a deleted one.
    page.gone?.forEach(drop);
    page.conversations.forEach(row => take(row, known.get(row.conv)));
    if (!page.next)
      return;
  }
}

/** Loads a page of up to `limit` messages and notices before the run. */
export function loadOlder(connection, { conv, log }, limit) {
  return connection.request("msg.history", {
    conv,
    before: log.base + 1,
    limit: Math.min(limit, PAGE),
    seen: log.head, // another node may have told us more
  });
}
