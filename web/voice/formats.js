// Chooses the format of a voice message, and repairs what MediaRecorder leaves out of it.

import { EBML_HEADER, readNumber } from "../files/matroska.js";

/**
 * In order of preference. Every supported browser plays AAC, but Firefox and Chromium on Linux cannot record it. Safari
 * has played Opus in WebM for longer than in Ogg. The AAC encoder of Windows needs at least 96 kbit/s.
 */
const FORMATS = [
  { mimeType: "audio/mp4;codecs=mp4a.40.2", extension: "m4a", audioBitsPerSecond: 96_000 },
  { mimeType: "audio/webm;codecs=opus", extension: "webm", audioBitsPerSecond: 32_000 },
  { mimeType: "audio/mp4;codecs=opus", extension: "m4a", audioBitsPerSecond: 32_000 },
  { mimeType: "audio/ogg;codecs=opus", extension: "ogg", audioBitsPerSecond: 32_000 },
];

const [SEGMENT, SEEK_HEAD, INFO, TIMESTAMP_SCALE, DURATION] = [0x18538067, 0x114d9b74, 0x1549a966, 0x2ad7b1, 0x4489];
/** The Info element precedes the audio data. */
const HEAD_BYTES = 4096;
const NS_PER_MS = 1_000_000;

/**
 * Returns undefined if the browser can record none of the formats.
 * @param {(mimeType: string) => boolean} isSupported
 */
export const chooseFormat = isSupported => FORMATS.find(({ mimeType }) => isSupported(mimeType));

/**
 * Lists the EBML elements between two offsets. An element of unknown size is the last.
 * @param {DataView} view
 * @param {number} from
 * @param {number} to
 */
function* elementsIn(view, from, to) {
  for (let start = from; start < to; ) {
    const id = readNumber(view, start);
    const size = readNumber(view, start + id.length);
    const content = start + id.length + size.length;
    const end = size.isUnknown ? Infinity : content + size.value;
    yield { id: id.raw, start, content, end };
    start = end;
  }
}

/**
 * Returns the Info element of a live recording. In any other file, resizing it would invalidate sizes and offsets.
 * @param {DataView} view
 */
function findLiveInfo(view) {
  const [header, segment] = elementsIn(view, 0, view.byteLength);
  if (header?.id !== EBML_HEADER || segment?.id !== SEGMENT || segment.end !== Infinity) return;
  for (const element of elementsIn(view, segment.content, view.byteLength)) {
    if (element.id === SEEK_HEAD && element.end > element.content) return;
    if (element.id === INFO) return element;
  }
}

/**
 * @param {Blob} blob
 * @param {number} durationMs
 */
async function rewriteInfo(blob, durationMs) {
  const head = await blob.slice(0, HEAD_BYTES).arrayBuffer();
  const view = new DataView(head);
  const info = findLiveInfo(view);
  if (!info) return blob;
  const kept = [...elementsIn(view, info.content, info.end)].filter(({ id }) => id !== DURATION);
  const scale = kept.find(({ id }) => id === TIMESTAMP_SCALE);
  const nsPerTick = scale
    ? new Uint8Array(head.slice(scale.content, scale.end)).reduce((value, byte) => value * 256 + byte, 0)
    : NS_PER_MS;
  const duration = new DataView(Uint8Array.of(0x44, 0x89, 0x88, ...Array(8).fill(0)).buffer);
  duration.setFloat64(3, (durationMs * NS_PER_MS) / nsPerTick);
  const content = new Blob([...kept.map(({ start, end }) => head.slice(start, end)), duration]);
  const header = new DataView(new ArrayBuffer(6));
  header.setUint32(0, INFO);
  header.setUint16(4, 0x4000 + content.size);
  return new Blob([blob.slice(0, info.start), header, content, blob.slice(info.end)]);
}

/**
 * Adds the duration to a WebM recording, without which players show no length and cannot seek. Older versions of
 * Chromium omit it, and Firefox writes 0. Returns any other file unchanged.
 * @param {Blob} blob
 * @param {number} durationMs
 */
export const withDuration = (blob, durationMs) => rewriteInfo(blob, durationMs).catch(() => blob);
