// Offline support: installs the service worker (offline_worker.js) and shows the offline banner before login.

import { BASE } from "./base_url.js";
import { t } from "./i18n/i18n.js";
import { retryLogouts } from "./sessions/pending_logouts.js";
import { h } from "./ui/dom.js";

/**
 * Call this after the first render, so that the service worker's downloads do not delay it. Service workers are
 * available only over HTTPS and on localhost.
 */
export function installWorker() {
  navigator.serviceWorker?.register(`${BASE}/push_worker.js`).catch(() => {}); // optional; retried on the next visit
}

/**
 * Shows a banner if the device is offline or a logout has not reached the server. After login, the connection banner
 * takes over.
 */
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
    if (isLogoutPending === isPending) return; // a redraw would make screen readers repeat the notice
    isLogoutPending = isPending;
    draw();
  });
  addEventListener("online", draw);
  addEventListener("offline", draw);
  draw();
}
