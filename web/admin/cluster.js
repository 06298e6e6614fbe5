// The live cluster status, used for both the admin Cluster tab and /cluster.html.

import { errorText } from "../i18n/errors.js";
import { clusterView } from "../views/cluster.js";

const POLL_MS = 1000;
const DENIALS = ["bad_token", "token_expired", "forbidden"];

/** Builds the cluster status view, which polls until it is removed from the DOM or the server denies access. */
export function clusterTab({ operate, onDenied }) {
  const view = clusterView();
  async function look() {
    try {
      view.draw(await operate("GET", "admin/cluster"));
    } catch (error) {
      view.stale(errorText(error));
      if (DENIALS.includes(error.code)) return onDenied?.(errorText(error));
    }
    setTimeout(() => view.element.isConnected && look(), POLL_MS);
  }
  look();
  return view.element;
}
