// Reads small parts of a large Blob, and overwrites ranges of it without moving any other byte.

const WINDOW_BYTES = 64 * 1024;
const ZEROS_BYTES = 1024 * 1024;

/** @typedef {{start: number, end: number, head?: Uint8Array<ArrayBuffer>}} Patch `head`, then zeros, replace the range. */

/**
 * Returns a function that reads up to `length` bytes at `start`. Nearby reads share one read of the file.
 * @param {Blob} blob
 */
export function windowedReader(blob) {
  let offset = 0;
  let bytes = new ArrayBuffer(0);
  return async (/** @type {number} */ start, /** @type {number} */ length) => {
    const end = Math.min(start + length, blob.size);
    if (start < offset || end > offset + bytes.byteLength) {
      offset = start;
      bytes = await blob.slice(start, Math.max(end, start + WINDOW_BYTES)).arrayBuffer();
    }
    return new DataView(bytes, start - offset, end - start);
  };
}

/**
 * Returns a Blob of the same size.
 * @param {Blob} blob
 * @param {Patch[]} patches must not overlap
 */
export function applyPatches(blob, patches) {
  const zeros = new Blob([new Uint8Array(ZEROS_BYTES)]);
  /** @type {BlobPart[]} */
  const parts = [];
  let copied = 0;
  for (const { start, end, head = new Uint8Array(0) } of [...patches].sort((a, b) => a.start - b.start)) {
    parts.push(blob.slice(copied, start), head);
    for (let at = start + head.length; at < end; at += ZEROS_BYTES) parts.push(zeros.slice(0, end - at));
    copied = end;
  }
  return new Blob([...parts, blob.slice(copied)], { type: blob.type });
}
