// Decides how the page shows a file. Plain functions.

import { isolate, numberText, t, tn } from "../i18n/i18n.js";

/** The types that the node serves inline: net/transfer/file_headers.cpp. */
const KINDS = {
  picture: /^image\/(png|jpeg|gif|webp|avif|bmp)(;|$)/i,
  video: /^video\/(mp4|webm|ogg|quicktime)(;|$)/i,
  audio: /^audio\/(mpeg|mp4|aac|x-m4a|ogg|webm|wav|x-wav|flac)(;|$)/i,
};
/** Pictures load unasked, so a larger one is shown as a card. */
const PICTURE_BYTES_MAX = 25 * 1024 * 1024;
/** In CSS pixels. */
const BOX = { width: 400, height: 320, least: 64 };

/** "picture", "video", "audio" or "file". */
export function kindOf({ type = "", size }) {
  const kind = Object.keys(KINDS).find(name => KINDS[name].test(type)) ?? "file";
  return kind === "picture" && size > PICTURE_BYTES_MAX ? "file" : kind;
}

/** The node cannot check how large an AVIF image is, so only the viewer shows one. */
export const isAvif = ({ type = "" }) => /^image\/avif(;|$)/i.test(type);

/** The size on the screen. It depends only on the message, so nothing moves when
 * the file arrives. */
export function boxOf(file) {
  const { width, height } = file.width > 0 && file.height > 0 ? file : { width: 320, height: 240 };
  const scale = Math.min(1, BOX.width / width, BOX.height / height);
  const fit = length => Math.max(BOX.least, Math.round(length * scale));
  return { width: fit(width), height: fit(height) };
}

/** A direction override could show "gpj.exe" as "exe.jpg". */
export function fileNameOf({ name = "" }) {
  return name.replace(/[\p{Cc}\p{Bidi_Control}]/gu, "") || t("file");
}

/** Counts in powers of 1024, as `--max-file` does. */
export function sizeText(bytes) {
  const units = ["KB", "MB", "GB", "TB"];
  const power = Math.min(4, Math.floor(Math.log2(bytes || 1) / 10));
  const size = Number((bytes / 1024 ** power).toFixed(1));
  return power > 0 ? isolate(`${numberText(size)} ${units[power - 1]}`) : tn("{count} byte", "{count} bytes", size);
}

/** For example "PDF · 1.2 MB". The ending counts, because it decides what a
 * saved file does. */
export function factsOf(file) {
  const ending = /\.(\w{1,8})$/.exec(fileNameOf(file))?.[1].toUpperCase();
  return `${ending ?? (file.type || t("File"))} · ${sizeText(file.size)}`;
}

/** Stands for a message without text, in lists and quotes. */
export function filesText(files) {
  const arePictures = files.every(file => kindOf(file) === "picture");
  if (files.length > 1)
    return arePictures
      ? tn("{count} image", "{count} images", files.length)
      : tn("{count} file", "{count} files", files.length);
  return arePictures ? t("Image") : fileNameOf(files[0]);
}
