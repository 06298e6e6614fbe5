// The error of a failed request, from the node or the connection.

/** `code` is an error code of docs/reference/protocol.md or one of the client's
 * own, for example "disconnected". */
export class CaucusError extends Error {
  constructor(code, text, { retry = false, retry_after_ms = 0 } = {}) {
    super(text || code);
    this.name = "CaucusError";
    this.code = code;
    /** Whether the same request may succeed later. */
    this.retry = retry;
    this.retry_after_ms = retry_after_ms;
  }

  static from_wire(err) {
    return new CaucusError(err?.code ?? "internal", err?.text, {
      retry: err?.retry === true,
      retry_after_ms: err?.retry_after_ms ?? 0,
    });
  }

  /** Reads the answer to a request over HTTP that has failed. */
  static async from_response(response) {
    const { status, headers } = response;
    const { code = "unavailable", detail = `The server answered ${status}.` }
      = await response.json().catch(() => ({}));
    return new CaucusError(code, detail, {
      retry: (status === 429 || status >= 500) && code !== "quota_exceeded",
      retry_after_ms: 1000 * (Number(headers.get("Retry-After")) || 0) });
  }

  /** The connection ended before the reply, so the outcome is unknown. */
  static disconnected() {
    return new CaucusError("disconnected", "The connection was lost.",
                           { retry: true });
  }
}

/** Whether the user must log in again. */
export function needs_login(error) {
  return ["bad_token", "token_expired"].includes(error?.code);
}
