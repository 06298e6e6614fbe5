// Expires typing indicators locally, so that every `on: true` is followed by `on: false`, even if the sender's node
// crashes or the event is lost.

/** How long a typing indicator lasts without a refresh, as defined by the protocol. */
const LEASE_MS = 7000;

export class Typists {
  #timers;
  #emit;
  /** "conv user" -> {event, timer} */
  #leases = new Map();

  /** `emit(event)` receives the server's `typing` events, and a synthetic `on: false` on expiry. */
  constructor({ timers, emit }) {
    this.#timers = timers;
    this.#emit = emit;
  }

  take(event) {
    const key = `${event.conv} ${event.user}`;
    this.#timers.clear(this.#leases.get(key)?.timer);
    if (event.on) this.#leases.set(key, { event, timer: this.#timers.set(() => this.#end(event), LEASE_MS) });
    else this.#leases.delete(key);
    this.#emit(event);
  }

  /** Ends the user's typing indicator, if it is shown. */
  endFor(conv, user) {
    const lease = this.#leases.get(`${conv} ${user}`);
    if (lease) this.#end(lease.event);
  }

  endAll() {
    this.#leases.forEach(({ event }) => this.#end(event));
  }

  #end(event) {
    this.take({ ...event, on: false });
  }
}
