// The tabs of /admin. The address names the open one: /admin#keys.

import { h } from "../ui/dom.js";
import { activityTab } from "./activity/tab.js";
import { clusterTab } from "./cluster.js";
import { groupsTab } from "./groups.js";
import { invitesTab } from "./invites.js";
import { keysTab } from "./keys.js";
import { operatorRequest } from "./operator_request.js";
import { peopleTab } from "./people.js";
import { reportBadge } from "./report_badge.js";
import { reportsTab } from "./reports.js";
import { settingsTab } from "./settings.js";
import { webhooksTab } from "./webhooks.js";

/** `build({client, store, operate, signal})` returns the tab's element. `signal`
 * aborts when the tab closes. */
const TABS = [
  { hash: "#people", label: "People", build: peopleTab },
  { hash: "#invites", label: "Invite links", build: invitesTab },
  { hash: "#reports", label: "Reports", build: reportsTab, badge: reportBadge },
  { hash: "#groups", label: "Groups", build: groupsTab },
  { hash: "#settings", label: "Settings", build: settingsTab, forOperators: true },
  { hash: "#keys", label: "Keys", build: keysTab, forOperators: true },
  { hash: "#webhooks", label: "Webhooks", build: webhooksTab, forOperators: true },
  { hash: "#activity", label: "Activity", build: activityTab, forOperators: true },
  { hash: "#cluster", label: "Cluster", build: clusterTab, forOperators: true },
];

export function tabsView(store, session, signal) {
  const { client } = store;
  const operate = (...request) => operatorRequest(session.token, ...request);
  const tabs = TABS.filter(tab => !tab.forOperators || client.hello.operator);
  const links = tabs.map(
    ({ hash, label, badge }) => h("a", { href: hash }, label, badge?.(store, signal)));
  const panel = h("section", { class: "admin-panel" });
  let shown;
  function draw() {
    shown?.abort();
    shown = new AbortController();
    const open = tabs.find(({ hash }) => hash === location.hash) ?? tabs[0];
    for (const link of links)
      link.ariaCurrent = link.hash === open.hash ? "page" : null;
    panel.replaceChildren(h("h2", {}, open.label),
                          open.build({ client, store, operate, signal: shown.signal }));
  }
  signal.addEventListener("abort", () => shown.abort());
  addEventListener("hashchange", draw, { signal });
  draw();
  return h("div", { class: "admin-tabs" },
           h("nav", { "aria-label": "Administration" }, links), panel);
}
