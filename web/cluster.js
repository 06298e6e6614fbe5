// The status page for operators at /cluster.html. Asks for an
// operator's token, then shows the cluster and updates it every second.

import { clusterTab } from "./admin/cluster.js";
import { operatorRequest } from "./admin/operator_request.js";
import { keyOf } from "./base_url.js";
import { tabStorage } from "./browser/storage.js";
import { startIfSupported } from "./browser/baseline.js";
import { t } from "./i18n/i18n.js";
import { applyLanguage } from "./i18n/page.js";
import { followTheme } from "./settings/theme.js";
import { h } from "./ui/dom.js";
import { tokenView } from "./views/token.js";

const TOKEN_KEY = keyOf("admin_token");

const app = document.getElementById("app");

function askForToken(notice) {
  app.replaceChildren(
    tokenView({
      notice,
      onToken: token => {
        // Use `sessionStorage`, so that the operator's token is kept only until the tab is closed.
        tabStorage.setItem(TOKEN_KEY, token);
        watch(token);
      },
    }),
  );
}

function watch(token) {
  const cluster = clusterTab({
    operate: (...request) => operatorRequest(token, ...request),
    onDenied: why => {
      tabStorage.removeItem(TOKEN_KEY);
      askForToken(why);
    },
  });
  app.replaceChildren(h("main", { class: "cluster-page" }, h("h1", {}, t("Cluster")), cluster));
}

startIfSupported(async () => {
  followTheme();
  await applyLanguage();
  document.title = `${t("Cluster")} · Caucus`;
  const kept = tabStorage.getItem(TOKEN_KEY);
  if (kept) watch(kept);
  else askForToken("");
});
