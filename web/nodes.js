// The nodes that the web client can use: the one that served it, and others for failover (decision 0118).

import { BASE } from "./base_url.js";
import { fetchJson } from "./client/http.js";
import { NodeList } from "./client/node_list.js";

/** If node discovery takes longer than this, the web client runs without failover nodes. */
const REQUEST_TIMEOUT_MS = 5_000;

/** The failover list for HTTP requests. */
export let nodes = new NodeList(BASE);
let search = null;

async function loadNodes() {
  const { urls = [] } = await fetchJson(fetch, `${BASE}/api/v1/nodes`, {
    signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
  }).catch(() => ({}));
  nodes = new NodeList([BASE, ...urls.map(url => url.replace(/\/$/, ""))]);
}

/**
 * Fetches the other nodes' URLs once, and never rejects. Call it early, because the Content Security Policy allows only
 * the nodes that existed when the page was loaded.
 */
export function findNodes() {
  return (search ??= loadNodes());
}

/** Returns the nodes' WebSocket URLs in failover order. */
export function socketUrls() {
  return nodes.inTurn().map(base => `${base.replace(/^http/, "ws")}/ws`);
}
