// Keyboard helpers for input methods (IME), right-to-left layouts and touch screens.

import { direction } from "../i18n/i18n.js";

/**
 * Whether a key event is part of an IME composition, as in Japanese input. Safari clears `isComposing` before it
 * reports the Enter that confirms the composition, so key code 229 is checked too.
 */
export function isComposing({ isComposing, keyCode }) {
  return isComposing || keyCode === 229;
}

/** Returns the event's key, with the left and right arrows swapped in right-to-left layouts. */
export function logicalKey({ key }) {
  const mirrored = { ArrowLeft: "ArrowRight", ArrowRight: "ArrowLeft" }[key];
  return (direction() === "rtl" && mirrored) || key;
}

/** On touch screens Enter makes a new line, and a button sends. */
export function isTouchScreen() {
  return matchMedia("(hover: none) and (pointer: coarse)").matches;
}
