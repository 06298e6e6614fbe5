// The clock, which tests replace with their own, and random ids.

export const real_timers = {
  now: () => Date.now(),
  set: (callback, delay_ms) => setTimeout(callback, delay_ms),
  clear: handle => clearTimeout(handle),
};

/** Returns a unique id. Also works on plain http pages, which have no
 * `crypto.randomUUID`. */
export function random_id() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  return [...bytes].map(byte => byte.toString(16).padStart(2, "0")).join("");
}
