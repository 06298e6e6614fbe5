// Renders the cluster's health and, for each node, its leader and replica counts, connections, lag and latencies.

import { BASE } from "../base_url.js";
import { isolate, numberText, t, tn } from "../i18n/i18n.js";
import { h, reconcile } from "../ui/dom.js";
import { formatTime } from "../ui/format.js";

const stateTexts = () => ({ active: t("active"), draining: t("draining"), removed: t("removed") });

/** Renders a labelled meter that shows `value` out of `max`, with `words` as its text. */
function gauge(label, value, max, words) {
  return h(
    "div",
    { class: "gauge" },
    h("span", { class: "gauge-label" }, label),
    h("meter", { min: 0, max: Math.max(max, 1), value, "aria-label": `${label}: ${words}` }),
    h("span", { class: "gauge-value" }, words),
  );
}

function linkWords(node, cluster) {
  if (node.node === cluster.controller) return t("controller");
  return node.up ? t("link up") : t("link down");
}

/** Rounds microseconds to milliseconds, with one decimal below 10 ms. */
const milliseconds = us => (us < 10000 ? Math.round(us / 100) / 10 : Math.round(us / 1000));

function card(node, cluster, groups) {
  const health = node.state === "removed" ? "gone" : node.up ? "up" : "down";
  return h(
    "li",
    { class: `node ${health} ${node.state}`, "data-node": node.node },
    h("h2", {}, t("Node {node}", { node: node.node })),
    h(
      "p",
      { class: "node-tags" },
      h("span", { class: "tag state" }, stateTexts()[node.state]),
      h("span", { class: "tag link" }, linkWords(node, cluster)),
      node.zone && h("span", { class: "tag" }, t("zone {zone}", { zone: node.zone })),
    ),
    gauge(t("Leaders"), node.leaders, groups, numberText(node.leaders)),
    gauge(
      t("Replicas"),
      node.replicas,
      groups,
      t("{number} of {total}", { number: node.replicas, total: node.placed }),
    ),
    "controller" in cluster &&
      h(
        "p",
        { class: "node-facts" },
        tn("{count} client, lag {lag}", "{count} clients, lag {lag}", node.connections, { lag: node.lag }),
      ),
    "round_trip_us" in node &&
      h("p", { class: "node-facts" }, t("Round trip: {time} ms", { time: milliseconds(node.round_trip_us) })),
    "sync_us" in node &&
      h("p", { class: "node-facts" }, t("Disk sync: {time} ms", { time: milliseconds(node.sync_us) })),
    h("p", { class: "node-address" }, node.client_url),
    node.cluster_address !== "none" && // a node without a cluster port
      h("p", { class: "node-address" }, node.cluster_address),
  );
}

const levels = () => ({ ok: t("OK"), warning: t("Warning"), critical: t("Critical") });

/** Renders the cluster's health like `caucus admin status`: the problems, the fault tolerance, then what to do. */
function verdict({ health, summary, problems, advice }) {
  const items = texts =>
    texts.map(text =>
      h("li", { lang: "en", dir: "ltr" }, ...text.split("`").map((part, i) => (i % 2 ? h("code", {}, part) : part))),
    );
  return h(
    "section",
    { class: `cluster-health ${health}` },
    h("h2", {}, problems.length > 0 ? levels()[health] : `${levels()[health]}: ${isolate(summary)}`),
    problems.length > 0 && h("ul", {}, ...items([...problems, summary])),
    advice.length > 0 && h("h3", {}, t("Recommended actions")),
    advice.length > 0 && h("ol", {}, ...items(advice)),
  );
}

/** Says how old the view is, and links to the status pages of the other nodes. */
function staleNotice({ nodes, time }) {
  const urls = nodes.filter(({ state }) => state !== "removed").map(node => node.client_url.replace(/\/$/, ""));
  const others = [...new Set(urls)].filter(url => /^https?:/.test(url) && url !== BASE && nodes.length > 1);
  return [
    h(
      "p",
      {},
      t("The status below is from {time}, and may be outdated.", { time: formatTime(time, { timeStyle: "medium" }) }),
      others.length > 0 && ` ${t("Try another node:")}`,
    ),
    others.length > 0 &&
      h(
        "ul",
        {},
        others.map(url => h("li", {}, h("a", { href: `${url}/cluster.html`, dir: "ltr" }, url))),
      ),
  ].filter(Boolean);
}

/** `draw(cluster)` renders the response of /api/v1/admin/cluster. `stale(why)` marks the view as outdated. */
export function clusterView() {
  const health = h("div", {});
  const summary = h("p", { class: "cluster-summary" }, t("Loading…"));
  const problem = h("p", { class: "problem", role: "alert" });
  const notice = h("div", { class: "stale-notice" });
  const nodes = h("ul", { class: "nodes" });
  let last = null;
  // Focusable so that keyboard users can scroll the view, which contains no controls.
  const element = h("div", { class: "cluster", tabindex: 0 }, problem, notice, health, summary, nodes);
  function draw(cluster) {
    const groups = Math.max(...cluster.nodes.map(node => Math.max(node.leaders, node.replicas, node.placed)), 1);
    last = { nodes: cluster.nodes, time: Date.now() };
    problem.textContent = "";
    notice.replaceChildren();
    summary.textContent = t("{name}, version {version}", { name: cluster.cluster, version: cluster.cluster_version });
    reconcile(health, [
      {
        key: "health",
        version: JSON.stringify([cluster.summary, cluster.problems, cluster.advice]),
        build: () => verdict(cluster),
      },
    ]);
    reconcile(
      nodes,
      cluster.nodes.map(node => ({
        key: node.node,
        version: JSON.stringify([node, cluster.controller, groups]),
        build: () => card(node, cluster, groups),
      })),
    );
    element.classList.remove("stale");
  }
  function stale(why) {
    problem.textContent = why;
    if (last && !notice.hasChildNodes()) notice.append(...staleNotice(last));
    element.classList.add("stale");
  }
  return { element, draw, stale };
}
