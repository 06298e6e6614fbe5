// The real clock and timers, which tests replace, and a random id generator.

export const realTimers = {
  now: () => Date.now(),
  set: (callback, delayMs) => setTimeout(callback, delayMs),
  clear: handle => clearTimeout(handle),
};

/** Returns a unique id, not a secret. Plain HTTP pages lack `crypto.randomUUID`, and React Native lacks `crypto`. */
export function randomId() {
  const bytes = new Uint8Array(16).map(() => Math.random() * 256);
  globalThis.crypto?.getRandomValues?.(bytes);
  return [...bytes].map(byte => byte.toString(16).padStart(2, "0")).join("");
}
