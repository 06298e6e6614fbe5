// The page at /admin. Its tabs are loaded only for an admin.

import { ADMIN_URL, BASE } from "../base_url.js";
import { loadAdminCatalogue, t } from "../i18n/i18n.js";
import { h, icon } from "../ui/dom.js";
import { convOf } from "../ui/names.js";
import { bannerView } from "../views/banner.js";
import { toastView } from "../views/toast.js";

export function isAtAdminPage() {
  return location.origin + location.pathname === ADMIN_URL;
}

const notice = text => h("p", { class: "admin-notice", role: "status" }, text);

async function contentFor(store, operate, signal) {
  if (store.client.hello.role !== "admin") return notice(t("This page is for the admins of this server."));
  return Promise.all([import("./tabs.js"), loadAdminCatalogue()]).then(
    ([{ tabsView }]) => tabsView(store, operate, signal),
    () => notice(t("This page could not be loaded. Please reload it.")),
  );
}

/** Returns the page's elements. `signal` aborts when the session ends. */
export function adminPage(store, operate, signal) {
  document.title = `${t("Administration")} · Caucus`;
  const banner = bannerView(store);
  const body = h("div", {}, notice(t("Loading…")));
  store.on("change", () => banner.draw());
  const off = store.client.on("ready", async () => {
    off();
    body.replaceChildren(await contentFor(store, operate, signal));
  });
  // Clicking a notification sets the URL hash to a conversation, so switch to the chat page.
  addEventListener(
    "hashchange",
    () => {
      if (convOf(location.hash) !== null) location.replace(`${BASE}/${location.hash}`);
    },
    { signal },
  );
  const back = h("a", { class: "icon-button", href: `${BASE}/`, "aria-label": t("Back to chat") }, icon("back"));
  return [
    banner.element,
    h("main", { class: "admin" }, h("header", {}, back, h("h1", {}, t("Administration"))), body),
    toastView(store),
  ];
}
