// What the tab "Activity" draws, and the words for its values.

import { sizeText } from "../../files/kinds.js";

const WHOLE_STEPS = Array.from({ length: 16 }, (_, power) =>
  [1, 2, 5].map(digit => digit * 10 ** power)).flat();
const BYTE_STEPS = Array.from({ length: 52 }, (_, power) => 2 ** power);

const numberText = new Intl.NumberFormat(
  "en", { notation: "compact", maximumSignificantDigits: 3 }).format;

const durationText = ms =>
  (ms < 1000 ? `${numberText(ms)} ms` : `${numberText(ms / 1000)} s`);

const perMinute = field => point => point[field] * 60 / point.duration_s;

/** `read(point)` returns a line's value, or undefined. `colour` names a CSS
 * variable. `steps` are the allowed distances between lines of the grid. */
export const CHARTS = [
  { title: "Messages per minute", format: numberText,
    lines: [{ read: perMinute("messages"), colour: "accent" }] },
  { title: "From send to delivery", format: durationText,
    lines: [{ label: "median", read: point => point.delivery_ms?.p50, colour: "accent" },
            { label: "p99", read: point => point.delivery_ms?.p99, colour: "warn" }] },
  { title: "Connections", format: numberText, steps: WHOLE_STEPS,
    lines: [{ read: point => point.connections, colour: "accent" }] },
  { title: "Server errors per minute", format: numberText,
    lines: [{ read: perMinute("errors"), colour: "danger" }] },
  { title: "Free space on the fullest disk", format: sizeText, steps: BYTE_STEPS,
    lines: [{ read: point => point.free_bytes, colour: "good" }] },
  { title: "Nodes up", format: numberText, steps: WHOLE_STEPS,
    lines: [{ read: point => point.nodes, colour: "good" }] },
];

/** Returns `[times, ...lines]` for uPlot, with null where a value is missing.
 * `activity` is the node's answer, with at least one point. */
export function columnsOf(chart, { step_s, points }) {
  const byTime = new Map(points.map(point => [point.ts, point]));
  const times = [];
  for (let ts = points[0].ts; ts <= points.at(-1).ts; ts += step_s * 1000)
    times.push(ts);
  return [times, ...chart.lines.map(({ read }) =>
    times.map(ts => (byTime.has(ts) ? read(byTime.get(ts)) ?? null : null)))];
}
