// The nodes that this page may use: its own, and some others for the time when
// its own is dead (decision 0051).

import { BASE } from "./base_url.js";
import { fetchJson } from "./client/http.js";
import { NodeList } from "./client/node_list.js";

/** The page starts without other nodes if it has no answer by then. */
const PATIENCE_MS = 5_000;

/** Every request over HTTP goes through this list. */
export let nodes = new NodeList(BASE);
let search = null;

async function loadNodes() {
  const { urls = [] } = await fetchJson(fetch, `${BASE}/api/v1/nodes`, {
    signal: AbortSignal.timeout(PATIENCE_MS),
  }).catch(() => ({}));
  nodes = new NodeList([BASE, ...urls.map(url => url.replace(/\/$/, ""))]);
}

/** Asks for the other nodes, once. Call this early: the page's
 * Content-Security-Policy names the nodes at the time it loaded. Never fails. */
export function findNodes() {
  return (search ??= loadNodes());
}

/** The addresses of the nodes' WebSockets, in the order to try them. */
export function socketUrls() {
  return nodes.inTurn().map(base => `${base.replace(/^http/, "ws")}/ws`);
}
