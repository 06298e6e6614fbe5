// Lets the page start without a network, see offline_worker.js.

import { BASE } from "./base_url.js";
import { t } from "./i18n/i18n.js";
import { h } from "./ui/dom.js";

/** Call this after the first view, so that the worker's downloads do not delay
 * it. Browsers have service workers only over HTTPS and on localhost. */
export function installWorker() {
  navigator.serviceWorker?.register(`${BASE}/push_worker.js`)
    .catch(() => {}); // the page works without it, and the next visit retries
}

/** Says that the device has no network. After the login, the banner does that. */
export function showOfflineNotice() {
  const notice = h("div", { class: "banner shown offline-notice", role: "status" },
                   h("span", {}, t("You are offline. Logging in needs a network.")));
  const draw = () => navigator.onLine ? notice.remove()
    : document.body.append(notice);
  addEventListener("online", draw);
  addEventListener("offline", draw);
  draw();
}
