// Reads the dates of search operators, in the browser's time zone.

import { intl } from "../i18n/i18n.js";
import { foldName } from "../ui/names.js";

const YEAR_MIN = 1971;
const YEAR_MAX = 2099;

/** Whether the user's locale writes 1/2/2026 for 2 January. */
function isMonthFirst() {
  /** @type {Intl.DateTimeFormatPart[]} */
  const parts = intl(Intl.DateTimeFormat, { dateStyle: "short" }).formatToParts(0);
  return parts.find(({ type }) => type === "month" || type === "day")?.type === "month";
}

/**
 * Returns [year, month?, day?], or [] if `text` is no date.
 * @param {string} text
 * @param {number} now
 */
function readNumbers(text, now) {
  for (const [ago, english] of ["today", "yesterday"].entries()) {
    const date = new Date(now);
    date.setDate(date.getDate() - ago);
    if ([english, foldName(intl(Intl.RelativeTimeFormat, { numeric: "auto" }).format(-ago, "day"))].includes(text))
      return [date.getFullYear(), date.getMonth() + 1, date.getDate()];
  }
  const yearFirst = /^(\d{4})(?:[-/.年](\d\d?)(?:[-/.月](\d\d?))?)?[年月日]?$/.exec(text);
  if (yearFirst) return yearFirst.slice(1).filter(Boolean).map(Number);
  const yearLast = /^(\d\d?)([-/.])(\d\d?)\2(\d{4})$/.exec(text);
  if (!yearLast) return [];
  const [, first, , second, year] = yearLast.map(Number);
  const startsWithMonth = second > 12 || (first <= 12 && yearLast[2] !== "." && isMonthFirst());
  return startsWithMonth ? [year, first, second] : [year, second, first];
}

/**
 * Returns the start of the day, month or year that `typed` names, and the start of the next one. Null if it names none.
 * @param {string} typed
 * @param {number} now
 */
export function readPeriod(typed, now) {
  const text = foldName(typed).replace(/[٠-٩۰-۹]/g, (/** @type {string} */ digit) => String(digit.charCodeAt(0) % 16));
  const numbers = readNumbers(text, now);
  /** @param {number[]} parts */
  const dateOf = ([year, month = 1, day = 1]) => new Date(year, month - 1, day);
  const [year, month = 1] = numbers;
  const start = dateOf(numbers);
  if (!(year >= YEAR_MIN && year <= YEAR_MAX) || start.getMonth() !== month - 1) return null;
  return { start: +start, end: +dateOf(numbers.map((number, i) => (i === numbers.length - 1 ? number + 1 : number))) };
}
