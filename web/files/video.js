// Strips the location and camera metadata of videos.

import { EBML_HEADER, removeMatroskaMetadata } from "./matroska.js";
import { removeMp4Metadata } from "./mp4.js";

const SNIFFED_BYTES = 1024;

/**
 * Returns a Blob of the same size. Throws a RangeError if the file cannot be cleaned, as in any other format.
 * @param {Blob} file
 * @returns {Promise<Blob>}
 */
export async function removeVideoMetadata(file) {
  const head = await file.slice(0, SNIFFED_BYTES).arrayBuffer();
  if (head.byteLength >= 4 && new DataView(head).getUint32(0) === EBML_HEADER) return removeMatroskaMetadata(file);
  // TypeScript files have the extensions and the MIME type of MPEG transport streams.
  return new Uint8Array(head).includes(0) ? removeMp4Metadata(file) : file;
}
