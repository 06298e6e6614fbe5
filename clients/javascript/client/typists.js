// Makes sure that each `typing` with `on` is followed by one without, also if
// the typist's node dies or the event is lost.

/** The protocol's lease: an `on` holds for this time. */
const LEASE_MS = 7000;

export class Typists {
  #timers;
  #emit;
  /** "conv user" -> {event, timer} */
  #leases = new Map();

  /** `emit(event)` gets the node's events, and the ends of leases. */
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

  endAll() {
    this.#leases.forEach(({ event }) => this.#end(event));
  }

  #end(event) {
    this.take({ ...event, on: false });
  }
}
