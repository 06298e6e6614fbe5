// Chart definitions and value formatting for the admin Activity tab.

import { sizeText } from "../../files/kinds.js";
import { intl, t } from "../../i18n/i18n.js";

const WHOLE_STEPS = Array.from({ length: 16 }, (_, power) => [1, 2, 5].map(digit => digit * 10 ** power)).flat();
const BYTE_STEPS = Array.from({ length: 52 }, (_, power) => 2 ** power);

const compactText = number =>
  intl(Intl.NumberFormat, { notation: "compact", maximumSignificantDigits: 3 }).format(number);
const durationText = ms =>
  ms < 1000 ? t("{number} ms", { number: compactText(ms) }) : t("{number} s", { number: compactText(ms / 1000) });

const perMinute = field => point => (point[field] * 60) / point.duration_s;

/**
 * `read(point)` returns a series' value, or undefined. `colour` is the name of a CSS variable. `steps` lists the
 * allowed grid line intervals.
 */
export const listCharts = () => [
  { title: t("Messages per minute"), format: compactText, lines: [{ read: perMinute("messages"), colour: "accent" }] },
  {
    title: t("Delivery latency"),
    format: durationText,
    lines: [
      { label: t("median"), read: point => point.delivery_ms?.p50, colour: "accent" },
      { label: "p99", read: point => point.delivery_ms?.p99, colour: "warn" },
    ],
  },
  {
    title: t("Connections"),
    format: compactText,
    steps: WHOLE_STEPS,
    lines: [{ read: point => point.connections, colour: "accent" }],
  },
  {
    title: t("Server errors per minute"),
    format: compactText,
    lines: [{ read: perMinute("errors"), colour: "danger" }],
  },
  {
    title: t("Free space on the fullest disk"),
    format: sizeText,
    steps: BYTE_STEPS,
    lines: [{ read: point => point.free_bytes, colour: "good" }],
  },
  {
    title: t("Nodes up"),
    format: compactText,
    steps: WHOLE_STEPS,
    lines: [{ read: point => point.nodes, colour: "good" }],
  },
];

/** Converts an `admin/activity` response with at least one point to uPlot's `[times, ...series]`. Gaps are null. */
export function columnsOf(chart, { step_s, points }) {
  const byTime = new Map(points.map(point => [point.ts, point]));
  const times = [];
  for (let ts = points[0].ts; ts <= points.at(-1).ts; ts += step_s * 1000) times.push(ts);
  return [
    times,
    ...chart.lines.map(({ read }) => times.map(ts => (byTime.has(ts) ? (read(byTime.get(ts)) ?? null) : null))),
  ];
}
