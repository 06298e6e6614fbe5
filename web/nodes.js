// The nodes that the web client can use: the one that served it, and others for failover (decision 0118).

import { BASE, keyOf } from "./base_url.js";
import { deviceStorage } from "./browser/storage.js";
import { fetchJson } from "./client/http.js";
import { NodeList } from "./client/node_list.js";
import { guardedFetch } from "./state/writes.js";

/** If node discovery takes longer than this, the web client uses the nodes from its previous visit. */
const REQUEST_TIMEOUT_MS = 5_000;
const NODES_KEY = keyOf("nodes");

class GuardedNodes extends NodeList {
  once(fetch) {
    return guardedFetch(super.once(fetch));
  }

  repeating(fetch) {
    return this.inTurn().length === 1 ? this.once(fetch) : guardedFetch(super.repeating(fetch));
  }
}

/** The failover list for HTTP requests. */
export let nodes = new GuardedNodes(BASE);
let search = null;

async function loadNodes() {
  const { urls = [] } = await fetchJson(fetch, `${BASE}/api/v1/nodes`, {
    signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
  }).catch(error => {
    if (error.retry) search = null;
    return { urls: deviceStorage.getItem(NODES_KEY)?.split(" ") };
  });
  if (urls.length > 0) deviceStorage.setItem(NODES_KEY, urls.join(" "));
  else deviceStorage.removeItem(NODES_KEY);
  nodes = new GuardedNodes([BASE, ...urls.map(url => url.replace(/\/$/, ""))]);
}

/**
 * Fetches the other nodes' URLs, unless an earlier call got a response. Never rejects. Call it early, because the Content
 * Security Policy allows only the nodes that existed when the page was loaded.
 */
export function findNodes() {
  return (search ??= loadNodes());
}

/** Returns the nodes' WebSocket URLs in failover order. */
export function socketUrls() {
  return nodes.inTurn().map(base => `${base.replace(/^http/, "ws")}/ws`);
}
