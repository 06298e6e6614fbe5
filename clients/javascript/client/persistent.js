// Retries idempotent commands after temporary errors and across reconnects.

import { retryWaitMs } from "./backoff.js";

/** The retry deadline. After this long, the user may no longer want the command to run. */
const WITHIN_MS = 30_000;

/** Resolves with the response's `ok` field, or rejects with a CaucusError. */
export async function requestPersistently({ socket, timers, random }, op, fields) {
  const until = timers.now() + WITHIN_MS;
  for (let tries = 1; ; ++tries) {
    try {
      return await socket.request(op, fields);
    } catch (error) {
      const delayMs = retryWaitMs(error, tries, random);
      if (!error.retry || timers.now() + delayMs > until || socket.state === "stopped") throw error;
      await new Promise(resolve => timers.set(resolve, delayMs));
    }
  }
}
