// A badge that shows admins the number of open abuse reports.

import { numberText, t } from "../i18n/i18n.js";
import { h, icon } from "../ui/dom.js";
import { ADMIN_URL } from "../base_url.js";

/** New abuse reports are polled. The server sends no event for them, because no shard has the list of all admins. */
const POLL_MS = 15_000;

/** Calls `load` whenever the reports may have changed, until `signal` aborts. */
export function pollReports(client, signal, load) {
  const timer = setInterval(load, POLL_MS);
  signal.addEventListener("abort", () => clearInterval(timer));
  signal.addEventListener("abort", client.on("ready", load));
  document.addEventListener("visibilitychange", load, { signal });
}

/** Returns the badge, which is hidden when the count is zero. The store's `reports` event refreshes it. */
export function reportBadge(store, signal) {
  const { client } = store;
  const badge = h("span", { class: "badge report-count", hidden: true });
  async function load() {
    const mayCount = client.hello.role === "admin" && client.knows("report.count");
    const response = !mayCount ? { count: 0 } : !document.hidden && (await client.countReports().catch(() => null));
    if (!response) return;
    badge.hidden = response.count === 0;
    badge.textContent = numberText(response.count) + (response.more ? "+" : "");
  }
  pollReports(client, signal, load);
  store.on("reports", load);
  load();
  return badge;
}

/** A link to the Reports tab. CSS hides the link whenever its badge is hidden. */
export function reportsLink(store, signal) {
  return h(
    "a",
    { class: "reports-link", href: `${ADMIN_URL}#reports` },
    icon("warning"),
    t("Reported messages"),
    reportBadge(store, signal),
  );
}
