// Functions that wait for a condition, always with a time limit.

/// The default timeout of every wait, in ms. It is generous because a busy machine may stall. Only
/// a failing test waits this long.
export const longMs = 60000;

const say = what => (typeof what === "function" ? what() : what);

/// The condition was not met in time.
export class Late extends Error {}

/// Waits for a fixed time. Only for tests in which time itself matters.
export const rest = ms => new Promise(resume => setTimeout(resume, ms));

/// Waits long enough that the next command gets a later timestamp than all earlier commands.
/// Otherwise, messages in different conversations may have equal or reversed timestamps: see
/// `limits::lease_age_max`.
export const laterTimestamp = () => rest(10);

/// Rejects if `promise` takes longer than `ms`. `what` describes the condition: a string, or a
/// function that builds the string on failure.
export function within(ms, what, promise) {
  // Create as few promises as possible, because the test runner's tracking of promises is expensive.
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Late(`not within ${ms} ms: ${say(what)}`)), ms);
    Promise.resolve(promise).then(
      value => {
        clearTimeout(timer);
        resolve(value);
      },
      error => {
        clearTimeout(timer);
        reject(error);
      },
    );
  });
}

/// Calls `probe` repeatedly until it returns something truthy, and returns
/// that. For conditions without an event to wait for. The pause between two calls
/// grows to a twentieth of the time so far, at most 250 ms, because probes cost CPU.
export async function until(what, probe, { ms = longMs, pause = 20 } = {}) {
  const began = Date.now();
  for (;;) {
    const found = await probe();
    if (found) return found;
    const waited = Date.now() - began;
    if (waited >= ms) throw new Late(`not within ${ms} ms: ${say(what)}`);
    await rest(Math.max(pause, Math.min(waited / 20, 250)));
  }
}

/// Calls `work(item, index)` for every item, at most `width` at a time.
export async function parallel(items, width, work) {
  const results = new Array(items.length);
  let next = 0;
  const worker = async () => {
    while (next < items.length) {
      const mine = next++;
      results[mine] = await work(items[mine], mine);
    }
  };
  await Promise.all(Array.from({ length: width }, worker));
  return results;
}
