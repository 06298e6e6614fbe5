// Chooses the node for each request over HTTP, and moves on when that node is
// dead or hangs (decision 0110).

import { CaucusError } from "./errors.js";
import { withSignal } from "./http.js";
import { realTimers } from "./timers.js";

/** A node that has not answered /readyz by then counts as dead. */
const PROBE_TIMEOUT_MS = 2_000;
/** How often a request that has no answer yet probes its node. */
const PROBE_INTERVAL_MS = 3_000;
/** The node cannot serve the request, or its proxy cannot reach it. */
const NODE_FAILURES = [502, 503, 504];

export class NodeList {
  /** The address that requests go to first. */
  current;
  #bases;
  #timers;

  /** Throws a TypeError if there is no address. */
  constructor(bases, timers = realTimers) {
    this.#bases = [...new Set([bases].flat())];
    if (this.#bases.length === 0) throw new TypeError("the list of URLs is empty");
    this.current = this.#bases[0];
    this.#timers = timers;
  }

  /** All addresses, beginning with the current one. */
  inTurn() {
    const index = this.#bases.indexOf(this.current);
    return [...new Set([this.current, ...this.#bases.slice(index + 1), ...this.#bases])];
  }

  /** Returns a `fetch` for paths that sends each request only once. A failure
   * does not tell whether the request has arrived, so it looks for a ready node
   * first. */
  once(fetch) {
    return async (path, options) => {
      if (this.#bases.length > 1) this.current = (await this.#findReady(fetch, this.inTurn())) ?? this.current;
      return fetch(this.current + path, options);
    };
  }

  /** Returns a `fetch` for paths, for requests that are safe to repeat. It tries
   * each node at most once. If all fail, the outcome is one that allows a
   * retry, if there is any. */
  repeating(fetch) {
    return this.#bases.length === 1 ? this.once(fetch) : (path, options) => this.#tryEach(fetch, path, options);
  }

  async #tryEach(fetch, path, options) {
    const untried = this.inTurn();
    let response;
    let failure;
    do {
      const base = untried.shift();
      const attempt = new AbortController();
      const stopWatching = this.#watch(fetch, base, attempt);
      try {
        const answer = await withSignal(fetch, attempt.signal)(base + path, options);
        response?.body?.cancel().catch(() => {}); // frees its connection
        response = answer;
        if (!NODE_FAILURES.includes(response.status)) return response;
      } catch (error) {
        if (!failure || CaucusError.fromNetwork(error).retry) failure = error;
      } finally {
        stopWatching();
      }
      if (this.current === base)
        // or another request has moved on already
        this.current = this.inTurn()[1];
    } while (untried.length > 0 && !options?.signal?.aborted);
    return response ?? Promise.reject(failure);
  }

  /** Aborts `attempt` when another node is ready and `base` is not. A timeout
   * could not tell a node that hangs from a long poll or a slow network. Returns
   * a function that ends the watch. */
  #watch(fetch, base, attempt) {
    const look = async () => {
      const ready = (await this.#findReady(fetch, new Set([base, ...this.inTurn()]))) ?? base;
      if (timer === null) return;
      if (ready === base) timer = this.#timers.set(look, PROBE_INTERVAL_MS);
      else attempt.abort();
    };
    let timer = this.#timers.set(look, PROBE_INTERVAL_MS);
    return () => {
      this.#timers.clear(timer);
      timer = null;
    };
  }

  async #findReady(fetch, bases) {
    for (const base of bases) {
      const probe = new AbortController();
      const timer = this.#timers.set(() => probe.abort(), PROBE_TIMEOUT_MS);
      try {
        const response = await fetch(`${base}/readyz`, { signal: probe.signal });
        await response.text(); // frees the connection
        if (response.ok) return base;
      } catch {
        // It is dead, so ask the next one.
      } finally {
        this.#timers.clear(timer);
      }
    }
    return null;
  }
}

/** `base`: an address, a list of them, or a NodeList. */
export function nodesOf(base) {
  return base instanceof NodeList ? base : new NodeList(base);
}
