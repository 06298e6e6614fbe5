// The admin Activity tab: live charts of cluster-wide metrics.

import { StaleGuard } from "../../client/stale_guard.js";
import { errorText } from "../../i18n/errors.js";
import { t } from "../../i18n/i18n.js";
import { h } from "../../ui/dom.js";
import { ChartView } from "./chart_view.js";
import { listCharts } from "./charts.js";

const POLL_MS = 5000;
const periods = () => ({ hour: t("Last hour"), day: t("Last 24 hours") });

function noteOf({ node, points }) {
  return points.length === 0
    ? t("This node has just started. Data will appear in a few seconds.")
    : t("Cluster-wide metrics, collected by node {node} since it started.", { node });
}

/** Builds the Activity tab, which polls the metrics until `signal` aborts. */
export function activityTab({ operate, signal }) {
  const views = listCharts().map(chart => new ChartView(chart));
  const charts = h(
    "ul",
    { class: "charts", hidden: true },
    views.map(view => view.element),
  );
  const note = h("p", {}, t("Loading…"));
  const problem = h("p", { class: "problem", role: "alert" });
  const period = h(
    "select",
    { "aria-label": t("Period"), onChange: refresh },
    Object.entries(periods()).map(([value, label]) => h("option", { value }, label)),
  );
  const guard = new StaleGuard();
  let timer;
  function refresh() {
    clearTimeout(timer);
    guard.runLatest(() => Promise.allSettled([operate("GET", `admin/activity/${period.value}`)]), show);
  }
  function show([{ value: activity, reason }]) {
    if (signal.aborted) return;
    timer = setTimeout(refresh, POLL_MS);
    problem.textContent = reason ? errorText(reason) : "";
    note.textContent = activity ? noteOf(activity) : t("Trying again…");
    charts.classList.toggle("stale", !activity);
    if (activity) charts.hidden = activity.points.length === 0;
    if (activity?.points.length) views.forEach(view => view.draw(activity));
  }
  addEventListener("themechange", () => views.forEach(view => view.repaint()), { signal });
  signal.addEventListener("abort", () => {
    clearTimeout(timer);
    views.forEach(view => view.destroy());
  });
  refresh();
  return h("div", {}, h("div", { class: "charts-head" }, note, period), problem, charts);
}
