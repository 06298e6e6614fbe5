// The nodes that this page may use: its own, and some others for the time when
// its own is dead (decision 0051).

import { BASE } from "./base_url.js";
import { fetchJson } from "./client/http.js";

/** The page starts without other nodes if it has no answer by then. */
const PATIENCE_MS = 5_000;
/** After these errors, another node may do better. */
const NODE_IS_GONE = ["disconnected", "shutting_down"];

let bases = [BASE];
let current = BASE;

/** Call this once, when the page loads: its Content-Security-Policy names the
 * nodes of that moment. Never fails. */
export async function findNodes() {
  const { urls = [] } = await fetchJson(fetch, `${BASE}/api/v1/nodes`, {
    signal: AbortSignal.timeout(PATIENCE_MS) }).catch(() => ({}));
  bases = [BASE, ...urls.map(url => url.replace(/\/$/, ""))];
}

/** The address of the node that has answered last. */
export function currentNode() {
  return current;
}

/** Call this when a node has answered. Requests then go there first. */
export function useNode(base) {
  current = base;
}

function inTurn() {
  return [...new Set([current, ...bases])];
}

/** The addresses of the nodes' WebSockets, in the order to try them. */
export function socketUrls() {
  return inTurn().map(base => `${base.replace(/^http/, "ws")}/ws`);
}

/** Returns the result of `request(base)` at the first node that answers. */
export async function atAnyNode(request) {
  let failure;
  for (const base of inTurn()) {
    try {
      const result = await request(base);
      useNode(base);
      return result;
    } catch (error) {
      if (!NODE_IS_GONE.includes(error.code))
        throw error;
      failure = error;
    }
  }
  throw failure;
}
