// One time-series chart, with the values at the cursor shown above it.

import uPlot from "uplot";

import { t } from "../../i18n/i18n.js";
import { h } from "../../ui/dom.js";
import { formatTime } from "../../ui/format.js";
import { columnsOf } from "./charts.js";

const HEIGHT = 132;
const FONT = "11px system-ui, sans-serif";
/** Minimum span of the time axis, for a node that has only just started. */
const SPAN_MIN_MS = 5 * 60_000;
const TIME_STEPS_MS = [1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720].map(n => n * 60_000);
/** How many data points each keyboard key moves the chart's cursor. */
const MOVES = {
  ArrowLeft: -1,
  ArrowDown: -1,
  ArrowRight: 1,
  ArrowUp: 1,
  PageDown: -30,
  PageUp: 30,
  Home: -Infinity,
  End: Infinity,
};

const timeText = (ts, timeStyle) => formatTime(ts, { timeStyle });

/** Resolves a theme colour for the canvas, which does not support CSS variables. */
const paint =
  (name, percent = 100) =>
  ({ root }) => {
    root.style.color = `var(--${name})`;
    return getComputedStyle(root).color.replace(")", `, ${percent}%)`);
  };

/** Finds data points with a gap on both sides. No line passes through them, so they are drawn as dots. */
const findLonePoints = ({ data }, line) =>
  [...data[line].keys()].filter(
    at => data[line][at] !== null && (data[line][at - 1] ?? data[line][at + 1] ?? null) === null,
  );

function plotOptions({ lines, format, steps }, onCursor) {
  const axis = { font: FONT, stroke: paint("faint"), ticks: { show: false } };
  return {
    width: 300,
    height: HEIGHT,
    ms: 1,
    padding: [8, 24, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, sync: { key: "activity" } },
    hooks: { setCursor: [plot => onCursor(plot.cursor.idx)] },
    scales: {
      x: { range: ({ data: [times] }) => [Math.min(times[0], times.at(-1) - SPAN_MIN_MS), times.at(-1)] },
      y: { range: (_plot, _min, max) => [0, (max || 1) * 1.1] },
    },
    axes: [
      {
        ...axis,
        size: 24,
        space: 64,
        incrs: TIME_STEPS_MS,
        grid: { show: false },
        values: (_plot, times) => times.map(ts => timeText(ts, "short")),
      },
      {
        ...axis,
        size: 52,
        space: 22,
        ...(steps && { incrs: steps }),
        grid: { stroke: paint("line"), width: 1 },
        values: (_plot, values) => values.map(value => (value ? format(value) : "0")),
      },
    ],
    series: [
      {},
      ...lines.map(({ colour }) => ({
        width: 1.5,
        stroke: paint(colour),
        fill: paint(colour, 10),
        points: { show: false, size: 4, fill: paint(colour), filter: findLonePoints },
      })),
    ],
  };
}

/** For keyboard and screen reader users, the plot acts as a slider over the time axis. */
export class ChartView {
  #chart;
  #plot;
  #values = h("p", { class: "chart-values" });
  #time = h("span", { class: "chart-time" });
  #slider;
  #observer = new ResizeObserver(
    ([
      {
        contentRect: { width },
      },
    ]) => width > 0 && this.#plot.setSize({ width, height: HEIGHT }),
  );

  /** `chart` is an element of `listCharts()`. */
  constructor(chart) {
    this.#chart = chart;
    this.#slider = h("div", {
      class: "chart-plot",
      dir: "ltr",
      role: "slider",
      tabindex: 0,
      "aria-label": chart.title,
      onKeydown: event => this.#moveCursor(event),
      onBlur: () => this.#placeCursor(-10),
    });
    this.element = h("li", { class: "chart" }, h("h3", {}, chart.title), this.#time, this.#values, this.#slider);
  }

  /** `activity` is the `admin/activity` response. It must contain at least one point. */
  draw(activity) {
    const columns = columnsOf(this.#chart, activity);
    this.#plot?.setData(columns);
    this.#plot ??= new uPlot(
      plotOptions(this.#chart, at => this.#showValues(at)),
      columns,
      this.#slider,
    );
    this.#observer.observe(this.#slider);
    this.#showValues(this.#plot.cursor.idx);
  }

  /** Call this when the colour scheme changes. */
  repaint() {
    this.#plot?.redraw(false);
  }

  destroy() {
    this.#observer.disconnect();
    this.#plot?.destroy();
  }

  /** Shows the values at the chart's cursor, or the newest values if there is no cursor. */
  #showValues(cursor) {
    const { lines, format } = this.#chart;
    const [times, ...columns] = this.#plot.data;
    const at = Math.min(cursor ?? Infinity, times.length - 1);
    const time = timeText(times[at], "medium");
    this.#time.textContent = at === cursor ? time : "";
    this.#values.replaceChildren(
      ...lines.map(({ label, colour }, line) =>
        h(
          "span",
          {},
          h("strong", {}, columns[line][at] === null ? "–" : format(columns[line][at])),
          label && h("span", { class: `chart-key ${colour}` }, ` ${label} `),
        ),
      ),
    );
    Object.assign(this.#slider, {
      ariaValueMax: times.length - 1,
      ariaValueNow: at,
      ariaValueText: t("{values} at {time}", { values: this.#values.textContent.trim(), time }),
    });
  }

  #moveCursor(event) {
    if (!(event.key in MOVES)) return;
    event.preventDefault();
    const [times] = this.#plot.data;
    const at = Math.max(Number(this.#slider.ariaValueNow) + MOVES[event.key], 0);
    this.#placeCursor(this.#plot.valToPos(times[at] ?? times.at(-1), "x"));
  }

  /** Moves the cursor in all charts to `left` pixels. A negative value hides it. */
  #placeCursor(left) {
    for (const plot of uPlot.sync("activity").plots) plot.setCursor({ left, top: 0 });
  }
}
