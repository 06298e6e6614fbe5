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
let search = null;

async function loadNodes() {
  const { urls = [] } = await fetchJson(fetch, `${BASE}/api/v1/nodes`, {
    signal: AbortSignal.timeout(PATIENCE_MS) }).catch(() => ({}));
  bases = [BASE, ...urls.map(url => url.replace(/\/$/, ""))];
}

/** Asks for the other nodes, once. Call this early: the page's
 * Content-Security-Policy names the nodes at the time it loaded. Never fails. */
export function findNodes() {
  return search ??= loadNodes();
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
