// Retry delays, and the handling of WebSocket close codes.

const FIRST_MS = 400;
const LONGEST_MS = 15_000;
const SPREAD_MS = 190;

/**
 * Returns the exponential backoff in ms before attempt number `attempt` (from 0). Half of it is jitter, so that the
 * clients of a failed node do not all reconnect at once. `random` returns a number in [0, 1).
 */
export function backoffMs(attempt, random) {
  const ceiling = Math.min(LONGEST_MS, FIRST_MS * 2 ** Math.min(attempt, 10));
  return Math.round(ceiling / 2 + (ceiling / 2) * random());
}

/**
 * Returns the delay in ms before retry number `tries` (from 1) of a rejected command. Uses the server's
 * `retry_after_ms` if present, plus jitter, so that clients that were rejected together do not retry together.
 */
export function retryWaitMs({ retry_after_ms }, tries, random) {
  return retry_after_ms > 0 ? retry_after_ms + SPREAD_MS * random() : backoffMs(tries, random);
}

/**
 * Whether this close code means that the client sent an invalid or oversized WebSocket frame. Resending would not help.
 */
export function isOwnFault(code) {
  return [1003, 1007, 1009].includes(code);
}

/**
 * Maps a close code to the client's reaction: "resume", "fresh" (reconnect with a full sync), "login" (the token is
 * invalid) or "stay_away" (do not reconnect). The codes are listed in docs/reference/protocol/errors.md.
 */
export function verdictOf(code) {
  if (code === 4101) return "login";
  if (code >= 4100 && code < 4200) return "fresh";
  if ((code >= 4200 && code < 4300) || isOwnFault(code)) return "stay_away";
  return "resume";
}
