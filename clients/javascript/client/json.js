// Writes JSON that every node can read.

/** `JSON.stringify` writes half of a surrogate pair as an escape such as
 * \ud83d, and nothing else looks like that. The pattern also matches escaped
 * backslashes, in order to skip them. */
const ESCAPES = /\\(?:u(d[89a-f][0-9a-f]{2})|.)/g;

/** Like `JSON.stringify`, but replaces half of a surrogate pair with U+FFFD.
 * Such halves are left when `slice` cuts an emoji. */
export function toJson(value) {
  const text = JSON.stringify(value);
  return text.includes("\\ud") ? text.replace(ESCAPES, (all, half) => (half ? "\ufffd" : all)) : text;
}

export function bytesOf(text) {
  return new TextEncoder().encode(text).length;
}

/** Splits items into lists within both limits. `jsonOf(item)` is what will be sent. An
 * item that is too large gets a list of its own. */
export function batchesOf(items, countMax, bytesMax, jsonOf = toJson) {
  const batches = [];
  let bytes = Infinity;
  for (const item of items) {
    const size = bytesOf(jsonOf(item)) + 1;
    if (bytes + size > bytesMax || batches.at(-1).length === countMax) {
      batches.push([]);
      bytes = 0;
    }
    batches.at(-1).push(item);
    bytes += size;
  }
  return batches;
}
