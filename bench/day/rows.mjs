// Prints the progress and the results of the `day` benchmark.
import { isSmokeTest } from "../smoke.mjs";

const rounded = value => Number(value.toPrecision(3)).toLocaleString("en");

export const say = text => console.log(`[${(process.uptime() / 60).toFixed(1)} min] ${text}`);

/// Formats [name, value] pairs as one line.
export const listed = series =>
  series.flatMap(([name, value]) => (value >= 0.01 ? [`${name} ${rounded(value)}`] : [])).join(", ");

/// A row is { name, value, unit?, max?, isRequired?, baseline?, details? }. A required row above its `max` fails the
/// benchmark. In any other row, `max` is only a goal.
export function printRows(rows) {
  const width = Math.max(...rows.map(({ name }) => name.length));
  console.log();
  for (const { name, value, unit = "", max, isRequired, baseline, details } of rows) {
    const cells = [name.padEnd(width), `${rounded(value).padStart(8)} ${unit.padEnd(5)}`];
    if (baseline) cells.push(`${(value / baseline).toFixed(2)} times the baseline's ${rounded(baseline)}`);
    if (max) cells.push(`${isRequired ? "limit" : "goal"} ${rounded(max)}: ${value <= max ? "met" : "MISSED"}`);
    console.log(cells.join("  ").trimEnd() + (details ? `\n    ${details}` : ""));
    if (isRequired && !(value <= max) && !isSmokeTest) process.exitCode = 1;
  }
  console.log();
}

export function serialShareRow(usage) {
  const shares = usage.serialShares();
  const threads = usage.series("thread_seconds").map(([name, seconds]) => [name, (100 * seconds) / usage.cpuSeconds]);
  return {
    name: "serial share of the CPU time",
    value: shares[0][1],
    unit: "%",
    details: `once per node: ${listed(shares.slice(0, 5))}; all threads: ${listed(threads.slice(0, 8))}`,
  };
}
