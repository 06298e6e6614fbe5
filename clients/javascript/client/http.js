// HTTP request helpers.

import { bearer } from "./checks.js";
import { CaucusError } from "./errors.js";
import { toJson } from "./json.js";

/** Returns the JSON body of a successful response, or throws a CaucusError. */
export async function fetchJson(fetch, url, options) {
  let response;
  let text;
  try {
    response = await fetch(url, options);
    text = response.ok && (await response.text());
  } catch (error) {
    throw CaucusError.fromNetwork(error);
  }
  if (!response.ok) throw await CaucusError.fromResponse(response);
  try {
    return JSON.parse(text);
  } catch {
    throw new CaucusError("cannot_connect", "The response is not JSON. Check that the URL points to a Caucus server.");
  }
}

export function post(fetch, url, fields, headers) {
  return fetchJson(fetch, url, {
    method: "POST",
    headers: { "Content-Type": "application/json", ...headers },
    body: toJson(fields),
  });
}

/** Sends a request without a body, authenticated with `token`. */
export function askWith(token, fetch, method, url) {
  return fetchJson(fetch, url, { method, headers: { Authorization: bearer(token) } });
}

/** Wraps `fetch` so that `signal` also aborts its requests. Use only per-request signals: listeners are not removed. */
export function withSignal(fetch, signal) {
  return (url, options) => {
    const either = new AbortController(); // older browsers lack `AbortSignal.any`
    for (const source of [signal, options?.signal])
      if (source?.aborted) either.abort(source.reason);
      else source?.addEventListener("abort", () => either.abort(source.reason));
    return fetch(url, { ...options, signal: either.signal });
  };
}
