// Strips location and camera metadata from MP4 and QuickTime files, which are trees of boxes. Cameras store GPS data in
// tags, in tracks of their own, in subtitles and between the frames, so only the video and audio are kept. The rest is
// replaced with padding of the same size, so all offsets in the file stay valid.

import { applyPatches, windowedReader } from "./blob_patches.js";
import { findChunks } from "./mp4_chunks.js";

/** The children that these boxes keep. Other parents keep all children but the METADATA. */
const KEPT = new Map([
  ["", ["ftyp", "styp", "moov", "mdat", "moof", "mfra", "sidx"]],
  ["moov", ["mvhd", "iods", "trak", "mvex"]],
  ["trak", ["tkhd", "tapt", "edts", "mdia"]],
]);
const METADATA = ["udta", "meta", "uuid", "free", "skip"];
const PARENTS = ["moov", "trak", "mdia", "minf", "stbl", "moof", "traf"];
const MEDIA_HANDLERS = ["vide", "auxv", "soun"];
const BOXES_MAX = 200_000;
const HEADER_BYTES = 8;

const nameAt = (view, at) => String.fromCharCode(...[0, 1, 2, 3].map(i => view.getUint8(at + i)));

async function readBox(read, start, end) {
  const view = await read(start, 2 * HEADER_BYTES);
  const shortSize = view.getUint32(0); // 0: the box extends to the end; 1: a 64-bit size follows
  const size = shortSize === 1 ? Number(view.getBigUint64(8)) : shortSize || end - start;
  const content = start + HEADER_BYTES * (shortSize === 1 ? 2 : 1);
  if (start + size < content || start + size > end) throw new RangeError("a box has a wrong size");
  return { type: nameAt(view, 4), start, content, end: start + size, children: [] };
}

async function readTree(read, size) {
  const root = { type: "", content: 0, end: size, children: [] };
  const parents = [root];
  let count = 0;
  for (const { content, end, children } of parents)
    for (let offset = content; offset + HEADER_BYTES <= end; ) {
      if (++count > BOXES_MAX) throw new RangeError("too many boxes");
      const box = await readBox(read, offset, end);
      if (PARENTS.includes(box.type)) parents.push(box);
      children.push(box);
      offset = box.end;
    }
  return root;
}

const findAll = (box, ...path) =>
  path.reduce((boxes, type) => boxes.flatMap(({ children }) => children.filter(child => child.type === type)), [box]);

/** Returns {box, isMedia, chunks}. */
async function readTrack(read, box) {
  const contentOf = async (...path) => {
    const [found] = findAll(box, "mdia", ...path);
    return found && read(found.content, found.end - found.content);
  };
  const hdlr = await contentOf("hdlr");
  if (!hdlr) throw new RangeError("a track has no handler");
  const handler = nameAt(hdlr, 8);
  const tables = {};
  for (const type of ["stsd", "stsc", "stsz", "stco", "co64"]) tables[type] = await contentOf("minf", "stbl", type);
  return { box, isMedia: MEDIA_HANDLERS.includes(handler), chunks: findChunks(tables, handler === "soun") };
}

function findUnwanted(parent, otherTracks) {
  const isKept = box =>
    !otherTracks.has(box) && (KEPT.get(parent.type)?.includes(box.type) ?? !METADATA.includes(box.type));
  return parent.children.flatMap(box => (isKept(box) ? findUnwanted(box, otherTracks) : [box]));
}

/** Returns the ranges of the `mdat` boxes that hold neither video nor audio. */
function findGaps(mdats, tracks) {
  const chunks = tracks
    .flatMap(({ chunks, isMedia }) => chunks.map(chunk => ({ ...chunk, isMedia })))
    .sort((a, b) => a.start - b.start);
  const gaps = [];
  let next = 0;
  for (const { content, end } of mdats) {
    let [keptEnd, usedEnd] = [content, content];
    for (; next < chunks.length && chunks[next].end <= end; ++next) {
      const chunk = chunks[next];
      if (chunk.start < usedEnd) throw new RangeError("chunks overlap");
      usedEnd = chunk.end;
      if (!chunk.isMedia) continue;
      gaps.push({ start: keptEnd, end: chunk.start });
      keptEnd = chunk.end;
    }
    gaps.push({ start: keptEnd, end });
  }
  if (next < chunks.length) throw new RangeError("a chunk is outside the media data");
  return gaps.filter(({ start, end }) => start < end);
}

function toPadding({ start, content, end }) {
  const head = new TextEncoder().encode("free");
  return [
    { start: start + 4, end: start + HEADER_BYTES, head },
    { start: content, end },
  ];
}

/** Returns a Blob of the same size. Throws a RangeError for a file that is malformed, or cannot be cleaned. */
export async function removeMp4Metadata(blob) {
  const read = windowedReader(blob);
  const root = await readTree(read, blob.size);
  const tracks = [];
  for (const box of findAll(root, "moov", "trak")) tracks.push(await readTrack(read, box));
  const otherTracks = new Set(tracks.filter(({ isMedia }) => !isMedia).map(({ box }) => box));
  if (otherTracks.size === tracks.length) throw new RangeError("no video or audio");
  // The tables of a fragmented file, such as a screen recording, do not locate its samples.
  const isFragmented = findAll(root, "moov", "mvex").length > 0;
  if (isFragmented && otherTracks.size > 0) throw new RangeError("a fragmented file has a data track");
  const gaps = isFragmented ? [] : findGaps(findAll(root, "mdat"), tracks);
  return applyPatches(blob, [...findUnwanted(root, otherTracks).flatMap(toPadding), ...gaps]);
}
