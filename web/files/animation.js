// Detects animated images and strips their metadata without re-encoding, because a canvas keeps only the first frame.

const CHUNKS_MAX = 100_000;
/** The chunk types to keep, because they affect how the image looks. */
const PNG_CHUNKS = [
  "IHDR",
  "PLTE",
  "tRNS",
  "cHRM",
  "gAMA",
  "iCCP",
  "sBIT",
  "sRGB",
  "cICP",
  "acTL",
  "fcTL",
  "IDAT",
  "fdAT",
  "IEND",
];
const WEBP_CHUNKS = ["VP8X", "ICCP", "ANIM", "ANMF"];
/** The flags byte of the VP8X chunk (RFC 9649, section 2.7). */
const WEBP_FLAGS = { offset: 20, animation: 0x02, metadata: 0x0c };

const textAt = (view, start, size = 4) => new TextDecoder("latin1").decode(view.buffer.slice(start, start + size));

/** `readHeader(offset)` returns a chunk's type, and its size with header and padding. */
function readChunks(view, offset, readHeader) {
  const chunks = [];
  while (offset + 8 <= view.byteLength && chunks.length < CHUNKS_MAX) {
    const [type, size] = readHeader(offset);
    if (offset + size > view.byteLength) break;
    chunks.push({ type, bytes: new Uint8Array(view.buffer, offset, size) });
    offset += size;
  }
  return chunks;
}

const keepChunks = (chunks, types) =>
  new Blob(chunks.filter(({ type }) => types.includes(type)).map(({ bytes }) => bytes));

function readPng(view) {
  const chunks = readChunks(view, 8, at => [textAt(view, at + 4), 12 + view.getUint32(at)]);
  if (!chunks.some(({ type }) => type === "acTL")) return null;
  return { type: "image/png", cleaned: new Blob([view.buffer.slice(0, 8), keepChunks(chunks, PNG_CHUNKS)]) };
}

function readWebp(view) {
  const flags = view.getUint8(WEBP_FLAGS.offset);
  if (!(flags & WEBP_FLAGS.animation)) return null;
  view.setUint8(WEBP_FLAGS.offset, flags & ~WEBP_FLAGS.metadata);
  const content = keepChunks(
    readChunks(view, 12, at => {
      const size = view.getUint32(at + 4, true);
      return [textAt(view, at), 8 + size + (size % 2)];
    }),
    WEBP_CHUNKS,
  );
  view.setUint32(4, 4 + content.size, true);
  return { type: "image/webp", cleaned: new Blob([view.buffer.slice(0, 12), content]) };
}

/** AVIF metadata is interleaved with the frames and cannot be stripped, so only files without any are accepted. */
function readAvif(view) {
  const hasMetadata = /Exif|application\/rdf\+xml|udta/.test(textAt(view, 0, view.byteLength));
  return { type: "image/avif", cleaned: hasMetadata ? null : new Blob([view]) };
}

/**
 * Returns {type, cleaned} for an animated PNG, WebP or AVIF and for any GIF, and null otherwise. The type is detected
 * from the content. `cleaned` is a Blob without location and camera metadata, or null if that cannot be removed. GIFs
 * are left unchanged, because cameras do not produce them.
 */
export async function readAnimation(file) {
  const start = textAt(new DataView(await file.slice(0, 32).arrayBuffer()), 0, 32);
  if (/^GIF8[79]a/.test(start)) return { type: "image/gif", cleaned: file };
  const read = /^.PNG/s.test(start)
    ? readPng
    : /^RIFF.{4}WEBPVP8X.{5}/s.test(start)
      ? readWebp
      : /^.{4}ftyp.*avis/s.test(start)
        ? readAvif
        : null;
  return read && read(new DataView(await file.arrayBuffer()));
}
