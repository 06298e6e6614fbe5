// How long a client waits before it tries again.

const FIRST_MS = 400;
const LONGEST_MS = 15_000;
const SPREAD_MS = 190;

/**
 * Returns the wait in milliseconds before attempt number `attempt` (from 0).
 * Half of it is jitter, so that clients that lost the same node do not all
 * return at once. `random` returns a number in [0, 1).
 */
export function backoffMs(attempt, random) {
  const ceiling = Math.min(LONGEST_MS, FIRST_MS * 2 ** Math.min(attempt, 10));
  return Math.round(ceiling / 2 + (ceiling / 2) * random());
}

/**
 * Returns the wait in milliseconds before a refused command is sent again, for
 * the `tries`th time (from 1). This is as long as the node says, plus jitter,
 * so that clients that were refused together do not return together.
 */
export function retryWaitMs({ retry_after_ms }, tries, random) {
  return retry_after_ms > 0 ? retry_after_ms + SPREAD_MS * random() : backoffMs(tries, random);
}

/** Whether the client has sent something that the node can never understand.
 * Sending it again would not help. */
export function isOwnFault(code) {
  return [1003, 1007, 1009].includes(code);
}

/**
 * What the client does after a close code: "resume", "fresh" (forget everything
 * and start anew), "login" (the token is not valid) or "stay_away". The table
 * is in docs/reference/protocol/errors.md.
 */
export function verdictOf(code) {
  if (code === 4101) return "login";
  if (code >= 4100 && code < 4200) return "fresh";
  if ((code >= 4200 && code < 4300) || isOwnFault(code)) return "stay_away";
  return "resume";
}
