// Strips tags, chapters and attachments from WebM and Matroska files (RFC 9559), and replaces them with padding of the
// same size. The frames of all tracks are interleaved, so a file with subtitles or a data track is rejected.

import { applyPatches, windowedReader } from "./blob_patches.js";

export const EBML_HEADER = 0x1a45dfa3;
const [SEGMENT, TRACKS, TRACK_ENTRY, TRACK_TYPE, CLUSTER] = [0x18538067, 0x1654ae6b, 0xae, 0x83, 0x1f43b675];
const [TAGS, CHAPTERS, ATTACHMENTS, VOID] = [0x1254c367, 0x1043a770, 0x1941a469, 0xec];
const [VIDEO, AUDIO] = [1, 2];
const HEADER_BYTES_MAX = 12;
const ELEMENTS_MAX = 2_000_000;

/**
 * Reads a variable-length integer. `raw` includes the length marker, as an element id does.
 * @param {DataView} view
 * @param {number} at
 */
export function readNumber(view, at) {
  const first = view.getUint8(at);
  const length = Math.clz32(first) - 23;
  if (length > 8) throw new RangeError("a number is too long");
  let [raw, value] = [first, first & (0xff >> length)];
  let isUnknown = value === 0xff >> length;
  for (let i = 1; i < length; ++i) {
    const byte = view.getUint8(at + i);
    [raw, value] = [raw * 256 + byte, value * 256 + byte];
    isUnknown &&= byte === 0xff;
  }
  return { length, raw, value, isUnknown };
}

/**
 * Returns the header of a Void element that has `size` bytes in all.
 * @param {number} size
 */
function voidHeader(size) {
  if (size < 9) return Uint8Array.of(VOID, 0x80 + size - 2);
  const head = new Uint8Array(9).fill(VOID, 0, 1);
  new DataView(head.buffer).setBigUint64(1, (BigInt(1) << BigInt(56)) + BigInt(size - 9));
  return head;
}

/**
 * Returns a Blob of the same size. Throws a RangeError for a file that is malformed, or cannot be cleaned.
 * @param {Blob} blob
 */
export async function removeMatroskaMetadata(blob) {
  const read = windowedReader(blob);
  const patches = [];
  for (let start = 0, count = 0; start < blob.size; ) {
    if (++count > ELEMENTS_MAX) throw new RangeError("too many elements");
    const view = await read(start, HEADER_BYTES_MAX);
    const id = readNumber(view, 0);
    const size = readNumber(view, id.length);
    const content = start + id.length + size.length;
    // A live recording does not know the size of its clusters.
    if ([SEGMENT, TRACKS, TRACK_ENTRY].includes(id.raw) || (id.raw === CLUSTER && size.isUnknown)) {
      start = content;
      continue;
    }
    const end = content + size.value;
    if (size.isUnknown || end > blob.size) throw new RangeError("an element has a wrong size");
    if (id.raw === TRACK_TYPE && ![VIDEO, AUDIO].includes((await read(end - 1, 1)).getUint8(0)))
      throw new RangeError("the file has a data track");
    if ([TAGS, CHAPTERS, ATTACHMENTS].includes(id.raw)) patches.push({ start, end, head: voidHeader(end - start) });
    start = end;
  }
  return applyPatches(blob, patches);
}
