// The live cluster status, used for both the admin Cluster tab and /cluster.html.

import { errorText } from "../i18n/errors.js";
import { t } from "../i18n/i18n.js";
import { clusterView } from "../views/cluster.js";

const POLL_MS = 1000;
/** A response that takes longer than this marks the view as outdated. */
const STALE_MS = 4000;
const DENIALS = ["bad_token", "token_expired", "forbidden"];

/** Builds the cluster status view, which polls until it is removed from the DOM or the server denies access. */
export function clusterTab({ operate, onDenied }) {
  const view = clusterView();
  async function look() {
    const timer = setTimeout(() => view.stale(t("This node is not responding.")), STALE_MS);
    try {
      view.draw(await operate("GET", "admin/cluster"));
    } catch (error) {
      view.stale(errorText(error));
      if (DENIALS.includes(error.code)) return onDenied?.(errorText(error));
    } finally {
      clearTimeout(timer);
    }
    setTimeout(() => view.element.isConnected && look(), POLL_MS);
  }
  look();
  return view.element;
}
