// Chooses the node for each HTTP request, and fails over when that node is down or hangs (decision 0118).

import { CaucusError } from "./errors.js";
import { withSignal } from "./http.js";
import { realTimers } from "./timers.js";
import { httpUrlOf } from "./urls.js";

/** A node that does not respond to /readyz within this time is considered down. */
const PROBE_TIMEOUT_MS = 2_000;
/** Interval between health probes of a node while a request to it is pending. */
const PROBE_INTERVAL_MS = 3_000;
/** HTTP statuses that trigger a failover: the node is unavailable, or its reverse proxy cannot reach it. */
const NODE_FAILURES = [502, 503, 504];

export class NodeList {
  /** The base URL that requests try first. */
  current;
  #bases;
  #timers;

  /** Throws a TypeError if `bases` is empty. */
  constructor(bases, timers = realTimers) {
    this.#bases = [...new Set([bases].flat())];
    if (this.#bases.length === 0) throw new TypeError("the list of URLs is empty");
    this.current = this.#bases[0];
    this.#timers = timers;
  }

  /** Returns all base URLs in failover order, starting with the current one. */
  inTurn() {
    const index = this.#bases.indexOf(this.current);
    return [...new Set([this.current, ...this.#bases.slice(index + 1), ...this.#bases])];
  }

  /**
   * Returns a `fetch(path, options)` for non-idempotent requests. A failed request may still have been executed, so it
   * is never retried. Instead, a ready node is selected before sending.
   */
  once(fetch) {
    return async (path, options) => {
      if (this.#bases.length > 1) this.current = (await this.#findReady(fetch, this.inTurn())) ?? this.current;
      return fetch(this.current + path, options);
    };
  }

  /**
   * Returns a `fetch(path, options)` for idempotent requests, which tries each node at most once. If all nodes fail, a
   * retryable failure is reported in preference to a permanent one.
   */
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
        const reply = await withSignal(fetch, attempt.signal)(base + path, options);
        response?.body?.cancel().catch(() => {}); // releases the previous response's connection
        response = reply;
        if (!NODE_FAILURES.includes(response.status)) return response;
      } catch (error) {
        if (!failure || CaucusError.fromNetwork(error).retry) failure = error;
      } finally {
        stopWatching();
      }
      if (this.current === base)
        // Fail over, unless a concurrent request has already done so.
        this.current = this.inTurn()[1];
    } while (untried.length > 0 && !options?.signal?.aborted);
    return response ?? Promise.reject(failure);
  }

  /**
   * Aborts `attempt` when `base` fails its health probe while another node is ready. A plain timeout could not
   * distinguish a hung node from a long poll or a slow network. Returns a function that stops the probing.
   */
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
        // This node is down, so try the next one.
      } finally {
        this.#timers.clear(timer);
      }
    }
    return null;
  }
}

/** `base` is a URL, a list of URLs, or a NodeList. */
export function nodesOf(base) {
  return base instanceof NodeList ? base : new NodeList([base].flat().map(httpUrlOf));
}
