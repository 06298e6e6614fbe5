// A clock that moves only when a test moves it.

export class FakeTimers {
  #now = 1_700_000_000_000;
  #next = 1;
  #pending = new Map();

  now() {
    return this.#now;
  }

  set(callback, delayMs) {
    const handle = this.#next++;
    this.#pending.set(handle, { callback, at: this.#now + delayMs });
    return handle;
  }

  clear(handle) {
    this.#pending.delete(handle);
  }

  /** Advances the clock without firing timers, as when a device is suspended. */
  sleep(ms) {
    this.#now += ms;
  }

  /** Runs all callbacks that are due, in order, and waits for their
   * promises. */
  async advance(ms) {
    await settled();
    const end = this.#now + ms;
    for (;;) {
      const [due] = [...this.#pending].filter(([, { at }]) => at <= end).sort(([, a], [, b]) => a.at - b.at);
      if (!due) break;
      this.#now = Math.max(this.#now, due[1].at);
      this.#pending.delete(due[0]);
      due[1].callback();
      await settled();
    }
    this.#now = end;
    await settled();
  }
}

/** Lets all promises settle that do not depend on a timer. */
export async function settled() {
  for (let turn = 0; turn < 5; ++turn) await new Promise(resolve => setImmediate(resolve));
}
