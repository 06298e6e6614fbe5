// The form field for the end of a status or of a notification pause: a preset, or a custom date and time.

import { t } from "../i18n/i18n.js";
import { field } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { durationText } from "../ui/format.js";

/** `endOf` gets the current server time. @typedef {{label: string, endOf(now: number): number | undefined}} Preset */

const CUSTOM = "custom";
const MINUTE_MS = 60_000;

/** @type {(minutes: number) => Preset} */
export const afterMinutes = minutes => ({
  label: durationText(minutes * 60),
  endOf: now => now + minutes * MINUTE_MS,
});

/** Formats a time for a `datetime-local` input. @param {number} ms */
const inputValueOf = ms => new Date(ms - new Date(ms).getTimezoneOffset() * MINUTE_MS).toISOString().slice(0, 16);

/**
 * `chosen` is the key of a preset, or an end time. `read()` returns the end time, or throws a user-facing error.
 * @param {{nodeTime(): number}} client
 * @param {{label: string, presets: Record<string, Preset>, chosen: string | number}} options
 */
export function endTimeField(client, { label, presets, chosen }) {
  const initialMs = typeof chosen === "number" ? chosen : client.nodeTime() + 60 * MINUTE_MS;
  const custom = h("input", { type: "datetime-local", value: inputValueOf(initialMs) });
  const customField = field(t("Date and time"), custom);
  const select = h(
    "select",
    { onChange: () => choose(select.value) },
    Object.entries(presets).map(([value, preset]) => h("option", { value }, preset.label)),
    h("option", { value: CUSTOM }, t("Choose a date and time")),
  );

  /** @param {string} key */
  function choose(key) {
    select.value = key;
    customField.hidden = custom.disabled = key !== CUSTOM; // a hidden, incomplete input would block the form
  }

  function read() {
    const now = Math.round(client.nodeTime());
    if (select.value !== CUSTOM) return presets[select.value].endOf(now);
    // The input has no seconds, and is ambiguous when daylight saving time ends.
    const end = custom.value === custom.defaultValue ? Math.round(initialMs) : new Date(custom.value).getTime();
    if (!(end > now)) throw new Error(t("Choose a time in the future."));
    return end;
  }

  choose(typeof chosen === "number" ? CUSTOM : chosen);
  return { elements: [field(label, select), customField], choose, read };
}
