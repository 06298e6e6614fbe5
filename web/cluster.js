// The status page for operators at /cluster.html. Asks for an
// operator's token, then shows the cluster and updates it every second.

import { BASE, keyOf } from "./base_url.js";
import { h } from "./ui/dom.js";
import { clusterView } from "./views/cluster.js";
import { tokenView } from "./views/token.js";

const TOKEN_KEY = keyOf("admin_token");
const POLL_MS = 1000;
const PATIENCE_MS = 10_000;

const app = document.getElementById("app");

/** Returns the state of the cluster. An error has `denied` set if the node
 * wants another token. */
async function readCluster(token) {
  const response = await fetch(`${BASE}/api/v1/admin/cluster`, {
    headers: { Authorization: `Bearer ${token}` },
    signal: AbortSignal.timeout(PATIENCE_MS),
  });
  const answer = await response.json().catch(() => ({}));
  if (response.ok)
    return answer;
  const error = new Error(answer.detail
                          ?? `The node answered ${response.status}.`);
  error.denied = response.status === 401 || response.status === 403;
  throw error;
}

function askForToken(notice) {
  app.replaceChildren(tokenView({
    notice,
    onToken: token => {
      // Kept only until the tab is closed.
      sessionStorage.setItem(TOKEN_KEY, token);
      watch(token);
    },
  }));
}

function watch(token) {
  const view = clusterView();
  const shown = h("div", { class: "cluster-page" }, view.element);
  app.replaceChildren(shown);
  const look = async () => {
    try {
      view.draw(await readCluster(token));
    } catch (error) {
      if (error.denied) {
        sessionStorage.removeItem(TOKEN_KEY);
        return askForToken(error.message);
      }
      view.stale(error.message);
    }
    setTimeout(look, POLL_MS);
  };
  look();
}

const kept = sessionStorage.getItem(TOKEN_KEY);
if (kept)
  watch(kept);
else
  askForToken("");
