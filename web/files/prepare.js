// Prepares a file for its upload: measures it, makes its preview and thumbnail, and
// removes place and camera data. A still image is drawn anew for that, which keeps
// nothing but its pixels.

import { t } from "../i18n/i18n.js";
import { h } from "../ui/dom.js";
import { readAnimation } from "./animation.js";
import { boxOf, isAvif, kindOf } from "./kinds.js";
import { removeMp4Metadata } from "./mp4.js";
import { encodePreview } from "./preview.js";

/** Browsers do not know a type for all of these. */
const PHOTO_NAME = /\.(jpe?g|hei[cf]|tiff?|jxl|dng|cr[23]|nef|arw|orf|raf|rw2)$/i;
const PHOTO_TYPE = /^image\/(jpeg|a?png|webp|avif|hei[cf]|tiff|jxl)$/;
const MP4_TYPE = /^video\/(mp4|quicktime|x-m4v|3gpp)$/;
/** These may be transparent. All others become JPEG. */
const OUTPUT_TYPES = { "image/png": "image/png", "image/webp": "image/webp", "image/avif": "image/webp" };
const QUALITY = 0.86;
const PHOTO_PIXELS_MAX = 6_000_000;
/** Screenshots must stay sharp. This is the largest canvas of an iPhone. */
const PNG_PIXELS_MAX = 16_000_000;
const MINIATURE_SIDE = 100;
/** A smaller picture needs no thumbnail. */
const SMALL_BYTES_MAX = 48 * 1024;
/** Pixels of a thumbnail for each CSS pixel of its tile. */
const THUMBNAIL_DENSITY = 2;
const THUMBNAIL_QUALITY = 0.6;
/** The node's limit. */
const THUMBNAIL_BYTES_MAX = 1024 * 1024;
const AVATAR_SIDE = 256;
/** Then a video goes without its size and preview. */
const VIDEO_PATIENCE_MS = 3000;

function isPhoto({ type, name }) {
  return PHOTO_TYPE.test(type) || PHOTO_NAME.test(name);
}

/** Whether "original" makes a difference for this file. */
export function mayHaveCameraData(file) {
  return isPhoto(file) || MP4_TYPE.test(file.type);
}

function refuseToClean() {
  throw new Error(
    t("Location and camera data cannot be removed from this file. Choose “Original” to send it unchanged."),
  );
}

/** Draws the rectangle {x?, y?, width, height} of `source` on a new canvas. */
function drawScaled(source, { x = 0, y = 0, width, height }, scale) {
  const fit = length => Math.max(1, Math.round(length * Math.min(1, scale)));
  const canvas = h("canvas", { width: fit(width), height: fit(height) });
  const context = canvas.getContext("2d");
  context.imageSmoothingQuality = "high";
  context.drawImage(source, x, y, width, height, 0, 0, canvas.width, canvas.height);
  return canvas;
}

async function encode(canvas, file) {
  const blob =
    (await new Promise(resolve => canvas.toBlob(resolve, OUTPUT_TYPES[file.type] ?? "image/jpeg", QUALITY))) ??
    refuseToClean();
  const name = blob.type === file.type ? file.name : `${file.name.replace(/\.\w+$/, "")}.${blob.type.split("/")[1]}`;
  return new File([blob], name, { type: blob.type });
}

function measure(source, { width, height } = source) {
  const miniature = drawScaled(source, { width, height }, MINIATURE_SIDE / Math.max(width, height));
  return { miniature, width, height, preview: encodePreview(miniature) };
}

/** Undefined if it would save little, or would hide an animation. */
async function makeThumbnail(source, file, isAnimated = false) {
  const isOptional = !isAvif(file);
  if (kindOf(file) !== "picture" || (isOptional && (isAnimated || file.size <= SMALL_BYTES_MAX))) return undefined;
  const { width, height } = boxOf(source);
  const canvas = drawScaled(source, source, THUMBNAIL_DENSITY * Math.max(width / source.width, height / source.height));
  const blob = await new Promise(resolve =>
    canvas.toBlob(resolve, file.type in OUTPUT_TYPES ? "image/webp" : "image/jpeg", THUMBNAIL_QUALITY),
  );
  const bytesMax = Math.min(isOptional ? file.size / 2 : Infinity, THUMBNAIL_BYTES_MAX);
  return blob?.size <= bytesMax ? blob : undefined;
}

async function preparePicture(file, mustClean) {
  const bitmap = await createImageBitmap(file).catch(() => null);
  if (!bitmap) return mustClean ? refuseToClean() : { file };
  try {
    const animation = await readAnimation(file);
    if (animation) {
      const content = mustClean ? (animation.cleaned ?? refuseToClean()) : file;
      const kept = new File([content], file.name, { type: animation.type });
      return { file: kept, ...measure(bitmap), thumbnail: await makeThumbnail(bitmap, kept, true) };
    }
    if (!mustClean) return { file, ...measure(bitmap), thumbnail: await makeThumbnail(bitmap, file) };
    const pixels = file.type === "image/png" ? PNG_PIXELS_MAX : PHOTO_PIXELS_MAX;
    const canvas = drawScaled(bitmap, bitmap, Math.sqrt(pixels / bitmap.width / bitmap.height));
    const cleaned = await encode(canvas, file);
    return { file: cleaned, ...measure(canvas), thumbnail: await makeThumbnail(canvas, cleaned) };
  } finally {
    bitmap.close();
  }
}

async function measureVideo(file) {
  const video = h("video", { ".muted": true, preload: "auto", src: URL.createObjectURL(file) });
  await new Promise(resolve => {
    video.onloadeddata = video.onerror = resolve;
    setTimeout(resolve, VIDEO_PATIENCE_MS);
  });
  const { videoWidth: width, videoHeight: height } = video;
  const measured = width > 0 ? measure(video, { width, height }) : {};
  URL.revokeObjectURL(video.src);
  video.src = "";
  return measured;
}

/** Returns {file, width?, height?, preview?, thumbnail?: Blob, miniature?: canvas}.
 * Throws instead of sending camera data that the user has not agreed to. */
export async function prepareFile(file, { isOriginal }) {
  const mustClean = !isOriginal && mayHaveCameraData(file);
  if (isPhoto(file) || kindOf(file) === "picture") return preparePicture(file, mustClean);
  const cleaned = mustClean && (await removeMp4Metadata(file).catch(refuseToClean));
  return {
    file: cleaned ? new File([cleaned], file.name, { type: file.type }) : file,
    ...(kindOf(file) === "video" && (await measureVideo(file))),
  };
}

/** Returns the middle of a picture as a small square File. */
export async function prepareAvatar(file) {
  const bitmap = await createImageBitmap(file).catch(() => {
    throw new Error(t("This browser cannot read the image. Try a JPEG or a PNG."));
  });
  const side = Math.min(bitmap.width, bitmap.height);
  const canvas = drawScaled(
    bitmap,
    {
      x: (bitmap.width - side) / 2,
      y: (bitmap.height - side) / 2,
      width: side,
      height: side,
    },
    AVATAR_SIDE / side,
  );
  bitmap.close();
  // Strangers can read the name of this file.
  return encode(canvas, { type: file.type, name: "avatar" });
}
