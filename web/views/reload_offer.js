// A banner that offers to reload a tab whose server has been upgraded.

import { BASE } from "../base_url.js";
import { t } from "../i18n/i18n.js";
import { h } from "../ui/dom.js";

/** The script's file name has a hash of the whole web client, so the current page names another one after an upgrade. */
async function isOutdated() {
  const script = document.querySelector("script[src]").getAttribute("src");
  const response = await fetch(`${BASE}/`, { cache: "no-store" });
  const page = response.ok ? await response.text() : "";
  return page.includes('id="app"') && !page.includes(script);
}

/** An upgrade restarts the node, so this checks only after a reconnect. Drafts survive the reload. */
export function reloadOffer(client) {
  const element = h("div", { class: "offer reload", role: "status" });
  let hasReconnected = false;
  client.on("state", ({ state }) => {
    hasReconnected ||= state === "waiting";
  });
  client.on("ready", async () => {
    if (hasReconnected && (await isOutdated().catch(() => false)))
      element.replaceChildren(
        h("span", {}, t("A new version is available.")),
        h("button", { type: "button", onClick: () => location.reload() }, t("Reload")),
      );
  });
  return element;
}
