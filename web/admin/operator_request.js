// Sends requests to the operator REST endpoints.

import { BASE } from "../base_url.js";
import { fetchJson } from "../client/http.js";
import { guardedFetch } from "../state/writes.js";

const REQUEST_TIMEOUT_MS = 20_000;

/**
 * Always uses the node that served this page, because these endpoints reject cross-origin requests. Returns the
 * response body, or throws a CaucusError.
 */
export function operatorRequest(token, method, path, fields) {
  return fetchJson(guardedFetch(fetch), `${BASE}/api/v1/${path}`, {
    method,
    body: fields && JSON.stringify(fields),
    headers: { Authorization: `Bearer ${token}` },
    signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
  });
}
