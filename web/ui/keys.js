// What keys mean with an input method or on a touch screen.

import { direction } from "../i18n/i18n.js";

/** Whether the key belongs to an input method, for example for Japanese. Safari
 * ends the composition before it reports the Enter that ended it; then only
 * the key code 229 tells. */
export function isComposing({ isComposing, keyCode }) {
  return isComposing || keyCode === 229;
}

/** The event's key. In a mirrored layout, the left and the right arrow change places. */
export function logicalKey({ key }) {
  const mirrored = { ArrowLeft: "ArrowRight", ArrowRight: "ArrowLeft" }[key];
  return (direction() === "rtl" && mirrored) || key;
}

/** On touch screens Enter makes a new line, and a button sends. */
export function isTouchScreen() {
  return matchMedia("(hover: none) and (pointer: coarse)").matches;
}
