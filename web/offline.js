// Lets the page start without a network, see offline_worker.js.

import { BASE } from "./base_url.js";
import { t } from "./i18n/i18n.js";
import { retryLogouts } from "./logins/pending_logouts.js";
import { h } from "./ui/dom.js";

/** Call this after the first view, so that the worker's downloads do not delay
 * it. Browsers have service workers only over HTTPS and on localhost. */
export function installWorker() {
  navigator.serviceWorker?.register(`${BASE}/push_worker.js`).catch(() => {}); // the page works without it, and the next visit retries
}

/** Says that the device has no network, or that a logout has not reached the server. After the
 * login, the banner replaces it. */
export function showOfflineNotice() {
  const text = h("span");
  const notice = h("div", { class: "banner shown offline-notice", role: "status" }, text);
  let isLogoutPending = false;
  function draw() {
    text.textContent = isLogoutPending
      ? t("Your logout has not reached the server. Your session stays valid until this page reconnects.")
      : t("You are offline. Connect to a network to log in.");
    if (isLogoutPending || !navigator.onLine) document.body.append(notice);
    else notice.remove();
  }
  retryLogouts(isPending => {
    if (isLogoutPending === isPending) return; // screen readers would repeat the notice
    isLogoutPending = isPending;
    draw();
  });
  addEventListener("online", draw);
  addEventListener("offline", draw);
  draw();
}
