// The blurred preview that travels in a message: a ThumbHash in base64.

import { rgbaToThumbHash, thumbHashToDataURL } from "thumbhash";

/** `canvas`: at most 100 pixels wide and high. */
export function encodePreview(canvas) {
  const { width, height } = canvas;
  const { data } = canvas.getContext("2d").getImageData(0, 0, width, height);
  return btoa(String.fromCharCode(...rgbaToThumbHash(width, height, data)));
}

/** A value for `background-image`. The sender may have put anything there. */
export function previewImageOf({ preview }) {
  try {
    const bytes = Uint8Array.from(atob(preview ?? ""), char => char.charCodeAt(0));
    return bytes.length > 0 ? `url(${thumbHashToDataURL(bytes)})` : "none";
  } catch {
    return "none";
  }
}
