// Serialises JSON as valid Unicode, which the server requires, and splits it into size-limited batches.

/**
 * Captures lone surrogates, which `JSON.stringify` escapes as \ud83d and the like. The pattern also consumes other
 * escapes, so that an escaped backslash cannot start a match.
 */
const ESCAPES = /\\(?:u(d[89a-f][0-9a-f]{2})|.)/g;

/** Like `JSON.stringify`, but replaces lone surrogates with U+FFFD. They occur when `slice` splits an emoji. */
export function toJson(value) {
  const text = JSON.stringify(value);
  return text.includes("\\ud") ? text.replace(ESCAPES, (all, half) => (half ? "\ufffd" : all)) : text;
}

export function bytesOf(text) {
  return new TextEncoder().encode(text).length;
}

/**
 * Splits items into batches of at most `countMax` items and `bytesMax` bytes, as serialised by `jsonOf(item)`. An
 * oversized item gets a batch of its own.
 */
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
