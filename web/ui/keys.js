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

export const isApple = () => /Mac|iPhone|iPad/.test(navigator.platform);

/** Returns a key event's letter in upper case. In a non-Latin layout, that is the letter of the same key in QWERTY. */
export function letterOf({ key = "", code, altKey }) {
  // On a Mac, Option changes the character: Option+C is "ç".
  const isLatin = /^[ -~\p{sc=Latin}]+$/u.test(key) && !(altKey && isApple());
  return isLatin ? key.toUpperCase() : /^Key(.)$/.exec(code)?.[1];
}

/** Names the keys that are pressed with Ctrl, or with Cmd on a Mac, such as "shift+X". Null without that modifier. */
export function shortcutOf(event) {
  if (!(isApple() ? event.metaKey : event.ctrlKey)) return null;
  return `${event.altKey ? "alt+" : ""}${event.shiftKey ? "shift+" : ""}${letterOf(event)}`;
}
