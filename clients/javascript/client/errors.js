// The error type for failed requests, covering both server errors and network errors.

/**
 * Node.js network errors that a retry cannot fix: a malformed URL, TLS to a plaintext port, an invalid certificate, or
 * a server that is not Caucus. Browsers do not expose the cause of a connection failure.
 */
const LASTING_CODE = /^(ERR_(SSL|TLS|INVALID)_|HPE_|EPROTO$|UND_ERR_INVALID_ARG)|CERT|^UNABLE_TO_/;
const LASTING_TEXT = /^(bad port|unknown scheme|Unexpected server response: (?!408|429)[234])/;

/** `code` is an error code of docs/reference/protocol/errors.md or one of the
 * client's own, for example "disconnected". */
export class CaucusError extends Error {
  constructor(code, text, { retry = false, retry_after_ms = 0, reason, cause, length, status } = {}) {
    super(text || code, cause && { cause });
    this.name = "CaucusError";
    this.code = code;
    if (reason) this.reason = reason;
    // For a streamed message, the errors "gap" and "closed" report the message's current length and status.
    if (length !== undefined) Object.assign(this, { length }, status && { status });
    /** Whether the same request may succeed later. */
    this.retry = retry;
    this.retry_after_ms = retry_after_ms;
  }

  static fromWire(err) {
    return new CaucusError(err?.code ?? "internal", err?.text, {
      retry: err?.retry === true,
      retry_after_ms: err?.retry_after_ms ?? 0,
      reason: err?.reason,
      length: err?.length,
      status: err?.status,
    });
  }

  /** Converts an HTTP error response. */
  static async fromResponse(response) {
    const { status, headers } = response;
    const {
      code = "unavailable",
      reason,
      err,
      detail = `The server responded with HTTP ${status}.`,
    } = await response.json().catch(() => ({}));
    return new CaucusError(code, detail, {
      reason,
      length: err?.length,
      status: err?.status,
      retry: (status === 429 || status >= 500) && code !== "quota_exceeded",
      retry_after_ms: 1000 * (Number(headers.get("Retry-After")) || 0),
    });
  }

  /** Converts a `fetch` or WebSocket error. */
  static fromNetwork(error) {
    const cause = error.cause ?? error;
    const text = String(cause.message || cause.code).trim();
    return LASTING_CODE.test(cause.code) || LASTING_TEXT.test(text)
      ? CaucusError.cannotConnect(cause)
      : new CaucusError("disconnected", `The connection failed: ${text}`, { retry: true, cause });
  }

  /** Converts an error from the `storage` or `outboxStore` option. */
  static fromStorage(cause) {
    return new CaucusError("storage_failed", `Local storage failed: ${cause?.message ?? cause}`, { cause });
  }

  /** A permanent connection failure, which is not retried. */
  static cannotConnect(cause) {
    const hint = /wrong version number|packet length too long/.test(cause.message)
      ? "This port does not use TLS. "
      : /Invalid URL|unknown scheme|URL's protocol|response: 404/.test(cause.message)
        ? "Use the server's base URL, such as http://127.0.0.1:8080. "
        : "";
    return new CaucusError("cannot_connect", `Cannot connect. ${hint}${cause.message.trim()}`, { cause });
  }

  /** Creates the error for a message whose conversation the user was removed from. */
  static noLongerMember() {
    return new CaucusError("conv_not_found", "This conversation does not exist, or you are not a member.");
  }

  /** Creates the error for a connection that ended before the response. The command may or may not have run. */
  static disconnected() {
    return new CaucusError("disconnected", "The connection was lost.", { retry: true });
  }
}

/** Like `signal.throwIfAborted()`. Older versions of React Native have neither that method nor `reason`. */
export function throwIfAborted(signal) {
  if (signal?.aborted) throw signal.reason ?? Object.assign(new Error("Aborted"), { name: "AbortError" });
}

/** Whether the user must log in again. */
export function needsLogin(error) {
  return ["bad_token", "token_expired"].includes(error?.code);
}
