// Strips location and camera metadata from MP4 and QuickTime files, which are trees of boxes. Metadata boxes are
// replaced with padding of the same size, so all offsets in the file stay valid.

const PARENTS = ["moov", "trak", "mdia"];
const METADATA = ["udta", "meta", "uuid"];
const BOXES_MAX = 20_000;
const HEADER_BYTES = 8;

async function readBox(blob, start, end) {
  const bytes = await blob.slice(start, start + 2 * HEADER_BYTES).arrayBuffer();
  const view = new DataView(bytes);
  const shortSize = view.getUint32(0); // 0: the box extends to the end; 1: a 64-bit size follows
  const size = shortSize === 1 ? Number(view.getBigUint64(8)) : shortSize || end - start;
  const content = start + HEADER_BYTES * (shortSize === 1 ? 2 : 1);
  if (start + size < content || start + size > end) throw new RangeError("a box has a wrong size");
  return { type: String.fromCharCode(...new Uint8Array(bytes, 4, 4)), start, content, end: start + size };
}

async function findMetadata(blob) {
  const found = [];
  const parents = [{ content: 0, end: blob.size }];
  let count = 0;
  for (const { content, end } of parents)
    for (let offset = content; offset + HEADER_BYTES <= end; ) {
      if (++count > BOXES_MAX) throw new RangeError("too many boxes");
      const box = await readBox(blob, offset, end);
      if (PARENTS.includes(box.type)) parents.push(box);
      if (METADATA.includes(box.type)) found.push(box);
      offset = box.end;
    }
  return found.sort((a, b) => a.start - b.start);
}

/** Returns a Blob of the same size. Throws a RangeError for a malformed file. */
export async function removeMp4Metadata(blob) {
  const parts = [];
  let copied = 0;
  for (const { start, content, end } of await findMetadata(blob)) {
    parts.push(
      blob.slice(copied, start + 4),
      "free",
      blob.slice(start + HEADER_BYTES, content),
      new Uint8Array(end - content),
    );
    copied = end;
  }
  return new Blob([...parts, blob.slice(copied)], { type: blob.type });
}
