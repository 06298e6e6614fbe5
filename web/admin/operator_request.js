// Sends requests to the endpoints for operators.

import { BASE } from "../base_url.js";
import { fetchJson } from "../client/http.js";

const PATIENCE_MS = 20_000;

/** Asks the page's own node, because no other one takes these requests from
 * this page. Returns the answer, or throws a CaucusError. */
export function operatorRequest(token, method, path, fields) {
  return fetchJson(fetch, `${BASE}/api/v1/${path}`, {
    method,
    body: fields && JSON.stringify(fields),
    headers: { Authorization: `Bearer ${token}` },
    signal: AbortSignal.timeout(PATIENCE_MS),
  });
}
