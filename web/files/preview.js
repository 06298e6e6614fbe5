// The blurred image placeholder that is embedded in a message, as a base64 ThumbHash.

import { rgbaToThumbHash, thumbHashToDataURL } from "thumbhash";

/** Encodes `canvas`, which must be at most 100 pixels wide and high, as a blurred placeholder. */
export function encodePreview(canvas) {
  const { width, height } = canvas;
  const { data } = canvas.getContext("2d").getImageData(0, 0, width, height);
  return btoa(String.fromCharCode(...rgbaToThumbHash(width, height, data)));
}

/** Returns a CSS `background-image` value. `preview` is untrusted and may be malformed. */
export function previewImageOf({ preview }) {
  try {
    const bytes = Uint8Array.from(atob(preview ?? ""), char => char.charCodeAt(0));
    return bytes.length > 0 ? `url(${thumbHashToDataURL(bytes)})` : "none";
  } catch {
    return "none";
  }
}
