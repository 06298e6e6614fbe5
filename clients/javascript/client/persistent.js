// Sends commands that are safe to repeat until they have an outcome,
// even if the connection is lost.

import { retryWaitMs } from "./backoff.js";

/** Nobody waits longer, and later the command may no longer be wanted. */
const WITHIN_MS = 30_000;

/** Returns the `ok` of a command, or throws CaucusError. */
export async function requestPersistently({ socket, preconditions, timers, random }, op, fields) {
  const until = timers.now() + WITHIN_MS;
  for (let tries = 1; ; ++tries) {
    try {
      return await preconditions.request(op, fields);
    } catch (error) {
      const delayMs = retryWaitMs(error, tries, random);
      if (!error.retry || timers.now() + delayMs > until || socket.state === "stopped") throw error;
      await new Promise(resolve => timers.set(resolve, delayMs));
    }
  }
}
