// Prevents a stale response from overwriting newer state. A response is stale if an
// event changed the same data, or a newer request replaced it, while it was in flight.

export class StaleGuard {
  /** One Set of recorded changes per request in flight. */
  #inFlight = new Set();

  /**
   * Records a change for all requests in flight: the key of the changed item, such as a user id, or an event to replay
   * after the response.
   */
  record(change) {
    for (const changes of this.#inFlight) changes.add(change);
  }

  /** Discards the responses of all requests in flight. */
  cancel() {
    this.#inFlight.clear();
  }

  /** Awaits `request(isCurrent)` and, unless it was cancelled, calls `apply(response, changes)` with
   * the Set of changes recorded meanwhile. Returns the response, or rejects with the request's error. */
  async run(request, apply) {
    const changes = new Set();
    const isCurrent = () => this.#inFlight.has(changes);
    this.#inFlight.add(changes);
    try {
      const response = await request(isCurrent);
      if (this.#inFlight.delete(changes)) apply(response, changes);
      return response;
    } finally {
      this.#inFlight.delete(changes);
    }
  }

  /** Like `run`, but cancels all earlier requests first. */
  runLatest(request, apply) {
    this.cancel();
    return this.run(request, apply);
  }
}
