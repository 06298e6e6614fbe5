// Helpers for message buttons: clicking, subscribing to clicks, and waiting for approvals. They are functions rather
// than methods so that bundlers can tree-shake them. caucus.d.ts documents them.

import { checkedClient, checkedOptions } from "./checks.js";
import { Emitter } from "./emitter.js";
import { CaucusError, throwIfAborted } from "./errors.js";
import { checkType } from "./warnings.js";

/** Polling intervals of `waitForDecision`. A connected CaucusClient receives events, so it polls less often. */
const REREAD_MS = 1000;
const REREAD_WITH_EVENTS_MS = 15_000;
const PAGE_MAX = 100;

const isClick = ({ ev }) => ev === "message.acted";
const sleep = ms => new Promise(resolve => setTimeout(resolve, ms));

export async function click(caucus, { conv, seq, id, edited }, action, options = {}) {
  checkedOptions(options, "cid");
  // Send the message's `id` only over a WebSocket. A REST client has no `hello` handshake from which to learn whether
  // the server supports that field.
  return caucus.act(conv, seq, action, { ...(edited && { edited }), ...(id && caucus.hello && { id }), ...options });
}

function nextReady(client) {
  return new Promise(resolve => {
    const stop = client.on("ready", () => resolve(stop()));
  });
}

/** Retries a read until it succeeds or fails permanently. If the client is closed, waits for it to reconnect. */
async function readWithRetries(client, read) {
  for (;;)
    try {
      return await read();
    } catch (error) {
      if (client.state === "stopped") await nextReady(client);
      else if (error.retry) await sleep(Math.max(REREAD_MS, error.retry_after_ms ?? 0));
      else throw error;
    }
}

/** Yields the button clicks with a seq in (after, last]. */
async function* readClicks(client, conv, after, last) {
  while (after < last) {
    const page = await readWithRetries(client, () =>
      client.history(conv, { after, seen: last, entries: true, limit: PAGE_MAX }),
    );
    yield* page.messages.filter(entry => isClick(entry) && entry.seq <= last);
    after = Math.max(page.to_seq, after + 1);
  }
}

export function onClick(client, handler) {
  checkedClient(client, "onClick");
  checkType(client, "handler in onClick(client, handler)", handler, "function");
  const events = new Emitter();
  const stopHandler = events.on("click", handler);
  let queue = Promise.resolve(); // keeps the order while missed clicks are loaded
  const stopEntries = client.on("entries", ({ conversation, entries, pageAfter }) => {
    // Messages fetched to fill a gap contain only vote totals and decisions, so fetch the individual clicks that were
    // missed from the conversation's event log.
    const hasMissed = pageAfter !== undefined && pageAfter + entries.length < conversation.log.seen;
    const clicks = hasMissed
      ? readClicks(client, conversation.conv, pageAfter, conversation.log.seen)
      : entries.filter(isClick);
    queue = queue
      .then(async () => {
        for await (const one of clicks) events.emit("click", one);
      })
      .catch(() => {}); // the user has left the conversation
  });
  return () => {
    stopEntries();
    stopHandler();
  };
}

/** Calls `wake` whenever the message may have changed. Returns a function that unsubscribes. */
function watchMessage(caucus, conv, seq, wake) {
  if (!caucus.on) return () => {};
  const stops = [
    caucus.on("state", wake),
    caucus.on(
      "entries",
      ({ conversation, entries, changed }) =>
        conversation.conv === conv &&
        [...entries, ...changed].some(entry => (entry.target ?? entry.seq) === seq) &&
        wake(),
    ),
  ];
  return () => stops.forEach(stop => stop());
}

export async function waitForDecision(caucus, { conv, seq, id }, options = {}) {
  const { signal } = checkedOptions(options, "signal");
  let wake;
  let timer;
  const onChange = () => wake();
  const stopWatching = watchMessage(caucus, conv, seq, onChange);
  signal?.addEventListener("abort", onChange);
  try {
    for (;;) {
      throwIfAborted(signal);
      // Start listening before the read, so that an event during the read is not missed.
      const changed = new Promise(resolve => {
        wake = resolve;
      });
      const decided = await readDecision(caucus, conv, seq, id);
      if (decided) return decided;
      timer = setTimeout(wake, caucus.state === "online" ? REREAD_WITH_EVENTS_MS : REREAD_MS);
      await changed;
      clearTimeout(timer);
    }
  } finally {
    stopWatching();
    signal?.removeEventListener("abort", onChange);
  }
}

/**
 * Reads the click that decided an approval. Returns undefined if there is no decision yet, or if the server is
 * temporarily unavailable.
 */
async function readDecision(caucus, conv, seq, id) {
  let message;
  try {
    [message] = (await caucus.getMessages(conv, [seq], { seen: seq })).messages;
  } catch (error) {
    if (error.retry && caucus.state !== "stopped") return undefined;
    throw error;
  }
  if (!message?.body || (id && message.id !== id))
    // If the server's data was rolled back, the same seq can now belong to a message with a different id.
    throw new CaucusError("message_not_found", "The message does not exist, or was deleted.");
  if (!message.once) throw new TypeError("waitForDecision needs a message that was sent with `once`");
  const { decided, body, edited = 0 } = message;
  return edited <= decided?.ts ? { ...decided, body } : decided;
}
