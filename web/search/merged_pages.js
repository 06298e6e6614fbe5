// Pages through several `msg.search` requests as if they were one.

/**
 * @typedef {{conv: string, seq: number, ts: number, files?: {type?: string}[]}} Message
 * @typedef {{messages: Message[], next?: string, incomplete?: boolean}} Page
 * @typedef {{requests: object[], seen: Set<string>}} Cursor the unfinished requests, and the messages already handled
 */

/** @param {Message} message */
const keyOf = ({ conv, seq }) => `${seq} ${conv}`;

/**
 * Returns the next results, newest first, at the cost of one page per request. A page that cannot be shown completely
 * yet is requested again next time. If it were kept instead, it could show a message that was deleted meanwhile.
 * @param {{searchMessages(fields: object): Promise<Page>}} client
 * @param {Cursor} cursor
 * @param {(message: Message) => boolean} isWanted
 */
export async function readMergedPage(client, { requests, seen }, isWanted) {
  const pages = await Promise.all(requests.map(fields => client.searchMessages(fields)));
  // A message that is older than this must wait, because the next page of another request may hold newer ones.
  const oldest = Math.max(...pages.map(({ messages, next }) => (next ? Math.min(...messages.map(({ ts }) => ts)) : 0)));
  const due = pages.flatMap(({ messages }) => messages).filter(one => one.ts >= oldest && !seen.has(keyOf(one)));
  const fresh = new Map(due.map(message => [keyOf(message), message]));
  const unfinished = pages.flatMap(({ messages, next }, i) =>
    messages.some(({ ts }) => ts < oldest) ? [requests[i]] : next ? [{ ...requests[i], before: next }] : [],
  );
  return {
    messages: [...fresh.values()].filter(isWanted).sort((a, b) => b.ts - a.ts),
    next: unfinished.length > 0 ? { requests: unfinished, seen: new Set([...seen, ...fresh.keys()]) } : undefined,
    incomplete: pages.some(page => page.incomplete),
  };
}
