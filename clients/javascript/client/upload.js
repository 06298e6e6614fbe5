// Resumable file upload with tus 1.0.0. The file is sent in chunks, because `fetch` does not report upload progress.

import { retryWaitMs } from "./backoff.js";
import { checkedId } from "./checks.js";
import { CaucusError, throwIfAborted } from "./errors.js";
import { randomId } from "./timers.js";

/** Each chunk is sized to take this long at the speed of the previous chunk. */
const PIECE_MS = 2000;
/** The minimum chunk size, which is also used while the speed is unknown: at the start, and after a failure. */
const PIECE_BYTES_MIN = 128 * 1024;
/** The maximum chunk size, which is the largest request body that nginx accepts by default. */
const PIECE_BYTES_MAX = 1024 * 1024;
const PIECE_TYPE = "application/offset+octet-stream";
/** After a request times out, the client queries the upload offset and resumes from there. */
const REQUEST_TIMEOUT_MS = 60_000;
const PATIENCE_MS = 10 * 60_000;
/** Retryable HTTP statuses: expired token, upload not found (start again), offset mismatch, and upload locked. */
const RESUMABLE = [401, 404, 409, 423];

function encodeMetadata(fields) {
  return Object.entries(fields)
    .filter(([, text]) => text)
    .map(([key, text]) => `${key} ${btoa(String.fromCharCode(...new TextEncoder().encode(text)))}`)
    .join();
}

export class Upload {
  #blob;
  #options;
  #id = null;
  #offset = null; // null if the offset must be queried from the server
  #pieceBytes = PIECE_BYTES_MIN;
  #roundTripMs = 0; // the duration of the latest request without a body
  #furthest = 0;
  #stall = null; // {since, tries} while requests fail without progress
  #latest = null; // {base, request} of the latest HTTP request

  /**
   * `conv` is null for the user's own avatar. `options` has the options of `CaucusClient.upload`, plus:
   * - `findTarget()`: returns {base, headers} for each request, because the node and the token may change.
   * - `checkTarget()`: optional. Called before a retry, so that a hung node is detected.
   * - `patienceMs`: how long to keep retrying without progress.
   * - `fetch`, `timers` and `random`.
   */
  constructor(conv, blob, options) {
    if (typeof blob?.slice !== "function" || !Number.isInteger(blob.size))
      throw new TypeError("a file must be a Blob or a File");
    this.#blob = blob;
    this.#options = {
      ...options,
      cid: options.cid ?? randomId(),
      name: options.name ?? blob.name ?? "",
      conv: conv === null ? "" : checkedId(conv, "conv"),
    };
  }

  /** Resolves with {id, name, type, size} once the file is durable. */
  async run() {
    const { size, type } = this.#blob;
    try {
      while (this.#offset !== size) await this.#advance().catch(error => this.#waitToRetry(error));
    } catch (error) {
      // Delete the partial upload to free its quota. If this fails, the server deletes it after a day.
      if (this.#id) this.#request("DELETE", { signal: null }).catch(() => {});
      throw error;
    }
    return { id: this.#id, name: this.#options.name, type, size };
  }

  /** Call this after a failover. Aborts and retries a request in flight to any node other than `base`. */
  moveTo(base) {
    if (this.#latest?.base !== base) this.#latest?.request.abort();
  }

  async #advance() {
    const { timers } = this.#options;
    const [sentAt, hasBody] = [timers.now(), this.#id && this.#offset !== null];
    const { headers } = await (!this.#id
      ? this.#create()
      : this.#offset === null
        ? this.#request("HEAD")
        : this.#sendPiece());
    if (!hasBody) this.#roundTripMs = timers.now() - sentAt;
    this.#id ??= headers.get("Location")?.split("/").at(-1);
    this.#offset = parseInt(headers.get("Upload-Offset"), 10);
    if (!this.#id || Number.isNaN(this.#offset))
      throw new CaucusError("cannot_connect", "The upload response is missing the tus protocol headers.");
    if (this.#offset > this.#furthest) {
      this.#furthest = this.#offset;
      this.#stall = null;
    }
    this.#options.onProgress?.(this.#offset, this.#blob.size);
  }

  #create() {
    const { conv, cid, name } = this.#options;
    const metadata = encodeMetadata({ conv, cid, filename: name, filetype: this.#blob.type });
    return this.#request("POST", {
      headers: {
        "Upload-Length": this.#blob.size,
        ...(metadata && { "Upload-Metadata": metadata }),
      },
    });
  }

  async #sendPiece() {
    const { timers } = this.#options;
    const length = Math.min(this.#pieceBytes, this.#blob.size - this.#offset);
    // React Native's Blob has no `arrayBuffer`, and on iOS its type replaces the Content-Type header.
    const piece = this.#blob.slice(this.#offset, this.#offset + length, PIECE_TYPE);
    // Read the chunk before calling `fetch`, so that a deleted file is not mistaken for a network error.
    const body = (await piece.arrayBuffer?.()) ?? piece;
    const sentAt = timers.now();
    const response = await this.#request("PATCH", {
      body,
      headers: {
        "Upload-Offset": this.#offset,
        "Content-Type": PIECE_TYPE,
      },
    });
    // Latency does not grow with the chunk. The estimate may include a connection's setup, so it counts for at most half.
    const elapsedMs = timers.now() - sentAt;
    const fitting = Math.floor((length * PIECE_MS) / Math.max(1, elapsedMs / 2, elapsedMs - this.#roundTripMs));
    this.#pieceBytes = Math.min(PIECE_BYTES_MAX, Math.max(PIECE_BYTES_MIN, fitting));
    return response;
  }

  async #request(method, { headers, body, signal = this.#options.signal } = {}) {
    const { fetch, findTarget } = this.#options;
    throwIfAborted(signal);
    const target = findTarget();
    const url = `${target.base}/api/v1/uploads${this.#id ? `/${this.#id}` : ""}`;
    const request = new AbortController();
    this.#latest = { base: target.base, request };
    const stopTimer = this.#startTimer(REQUEST_TIMEOUT_MS, signal, () => request.abort());
    try {
      const response = await fetch(url, {
        method,
        body,
        signal: request.signal,
        redirect: "manual",
        headers: { ...target.headers, "Tus-Resumable": "1.0.0", ...headers },
      }).catch(error => {
        throw CaucusError.fromNetwork(error);
      });
      if (response.ok) return response;
      throw await this.#readRejection(response);
    } finally {
      stopTimer();
    }
  }

  async #readRejection(response) {
    const error = await CaucusError.fromResponse(response);
    error.retry ||= Boolean(this.#id) && RESUMABLE.includes(response.status);
    if (response.status === 404) this.#id = null;
    return error;
  }

  async #waitToRetry(error) {
    const { signal, timers, random, patienceMs = PATIENCE_MS } = this.#options;
    throwIfAborted(signal);
    this.#offset = null;
    this.#pieceBytes = PIECE_BYTES_MIN;
    this.#stall ??= { since: timers.now(), tries: 0 };
    const waitMs = retryWaitMs(error, this.#stall.tries++, random);
    if (!error.retry || timers.now() + waitMs - this.#stall.since > patienceMs) throw error;
    this.#options.checkTarget?.();
    this.#options.onRetry?.(error);
    let stopTimer;
    await new Promise(resolve => {
      stopTimer = this.#startTimer(waitMs, signal, resolve);
    });
    stopTimer();
  }

  /** Calls `onEnd` after `delayMs`, or when `signal` aborts. Returns a function that cancels both. */
  #startTimer(delayMs, signal, onEnd) {
    const { timers } = this.#options;
    const timer = timers.set(onEnd, delayMs);
    signal?.addEventListener("abort", onEnd);
    return () => {
      timers.clear(timer);
      signal?.removeEventListener("abort", onEnd);
    };
  }
}

/** Builds the `files` field of `msg.send`. Omits names, types and sizes, which the server already has. */
export function fileRefsOf(files) {
  return files?.map(({ id, width, height, preview, thumbnail }) => ({ id, width, height, preview, thumbnail }));
}
