// Locks that are shared between tabs. Pages served over plain HTTP have no Web Locks, and use a lease in localStorage.

import { randomId } from "../client/timers.js";
import { deviceStorage } from "./storage.js";

const POLL_MS = 500;
/** The lease of a crashed or frozen tab expires after this time. A hidden tab's timers may run only once a minute. */
const LEASE_MS = 90_000;

function holdLease(name, signal, onLocked) {
  const id = randomId();
  const read = () => deviceStorage.getItem(name)?.split(" ") ?? [];
  let isLocked = false;
  let polls = 0;
  let seen = {}; // the lease's latest renewal, and the poll that first saw it
  function poll() {
    const [owner, renewal] = read();
    polls += 1;
    if (renewal !== seen.renewal) seen = { renewal, at: polls };
    if (owner && owner !== id && (polls - seen.at) * POLL_MS < LEASE_MS) return;
    deviceStorage.setItem(name, `${id} ${polls}`);
    // Two tabs can claim a free lease at once, so a claim counts only if it survives until the next poll.
    if (owner !== id || isLocked) return;
    isLocked = true;
    onLocked();
  }
  const timer = setInterval(poll, POLL_MS);
  const release = () => read()[0] === id && deviceStorage.removeItem(name);
  addEventListener("pagehide", release, { signal });
  signal.addEventListener("abort", () => {
    clearInterval(timer);
    release();
  });
  poll();
}

/**
 * Calls `onLocked` once this tab has the lock, and holds the lock until `signal` aborts. A frozen tab can lose a lease
 * without noticing, so the protected work must be idempotent.
 */
export function holdLock(name, signal, onLocked) {
  if (!navigator.locks) return holdLease(name, signal, onLocked);
  const hold = resolve => {
    signal.addEventListener("abort", resolve);
    onLocked();
  };
  navigator.locks.request(name, { signal }, () => signal.aborted || new Promise(hold)).catch(() => {}); // cancelled
}
