// Pure functions that classify attachments and format their names and sizes.

import { isolate, numberText, t, tn } from "../i18n/i18n.js";

/** The MIME types that the server serves for inline display. Mirrors net/transfer/file_headers.cpp. */
const KINDS = {
  picture: /^image\/(png|jpeg|gif|webp|avif|bmp)(;|$)/i,
  video: /^video\/(mp4|webm|ogg|quicktime)(;|$)/i,
  audio: /^audio\/(mpeg|mp4|aac|x-m4a|ogg|webm|wav|x-wav|flac)(;|$)/i,
};
/** Inline images load automatically, so larger images are shown as a download card instead. */
const PICTURE_BYTES_MAX = 25 * 1024 * 1024;
/** Size limits for inline media, in CSS pixels. */
const BOX = { width: 400, height: 320, least: 64 };

/** Classifies an attachment as "picture", "video", "audio" or "file". */
export function kindOf({ type = "", size }) {
  const kind = Object.keys(KINDS).find(name => KINDS[name].test(type)) ?? "file";
  return kind === "picture" && size > PICTURE_BYTES_MAX ? "file" : kind;
}

/**
 * The server cannot check whether an AVIF image is too large to decode, so the full image is shown only when the user
 * opens it in the image viewer.
 */
export const isAvif = ({ type = "" }) => /^image\/avif(;|$)/i.test(type);

/** Returns the display size from the message's metadata, so that the layout does not shift when the file loads. */
export function boxOf(file) {
  const { width, height } = file.width > 0 && file.height > 0 ? file : { width: 320, height: 240 };
  const scale = Math.min(1, BOX.width / width, BOX.height / height);
  const fit = length => Math.max(BOX.least, Math.round(length * scale));
  return { width: fit(width), height: fit(height) };
}

/** Strips control characters, because a bidi override could display "gpj.exe" as "exe.jpg". */
export function fileNameOf({ name = "" }) {
  return name.replace(/[\p{Cc}\p{Bidi_Control}]/gu, "") || t("file");
}

/** Formats a size in powers of 1024, like `--max-file`. */
export function sizeText(bytes) {
  const units = ["KB", "MB", "GB", "TB"];
  const power = Math.min(4, Math.floor(Math.log2(bytes || 1) / 10));
  const size = Number((bytes / 1024 ** power).toFixed(1));
  return power > 0 ? isolate(`${numberText(size)} ${units[power - 1]}`) : tn("{count} byte", "{count} bytes", size);
}

/**
 * Describes a file, for example "PDF · 1.2 MB". Prefers the extension to the MIME type, since it decides how a saved
 * file opens.
 */
export function factsOf(file) {
  const ending = /\.(\w{1,8})$/.exec(fileNameOf(file))?.[1].toUpperCase();
  return `${ending ?? (file.type || t("File"))} · ${sizeText(file.size)}`;
}

/** The name marks a voice message, because the server keeps nothing else that could. It is the same in all languages. */
export const VOICE_NAME = "Voice message";

export const isVoiceMessage = file => kindOf(file) === "audio" && file.name?.replace(/\.\w+$/, "") === VOICE_NAME;

/** Summarises a message that has attachments but no text, for lists and quotes. */
export function filesText(files) {
  const arePictures = files.every(file => kindOf(file) === "picture");
  if (files.length > 1)
    return arePictures
      ? tn("{count} image", "{count} images", files.length)
      : tn("{count} file", "{count} files", files.length);
  if (isVoiceMessage(files[0])) return t("Voice message");
  return arePictures ? t("Image") : fileNameOf(files[0]);
}

/** Browsers report no MIME type for some of these formats. */
const VIDEO_NAME = /\.(mp4|m4v|mov|3g[p2]|lr[vf]|insv|360|webm|mkv|avi|m2?ts|mpe?g|wmv|mxf)$/i;

/** Whether the web client has recorded this file. The type of a file from the device names no codec. */
export const isRecording = ({ type }) => /^audio\/.*;codecs=/.test(type);

/** @param {{type: string, name: string}} file */
export function isVideo({ type, name }) {
  return type.startsWith("video/") || (VIDEO_NAME.test(name) && !isRecording({ type }));
}
