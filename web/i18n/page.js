// The language of a whole page: the person's choice, or else the browser's.

import { keyOf } from "../base_url.js";
import { direction, findLanguage, language, setLanguage } from "./i18n.js";

const CHOICE_KEY = keyOf("language");

/** An entry of LANGUAGES, or null. */
export function chosenLanguage() {
  try {
    return localStorage.getItem(CHOICE_KEY);
  } catch {
    return null; // a frame may have no storage
  }
}

/** "" means the browser's language. Views make their texts once, so the page reloads. */
export function chooseLanguage(tag) {
  localStorage.setItem(CHOICE_KEY, tag);
  location.reload();
}

/** Call this before the first draw. `wanted` goes before the person's choice. */
export async function applyLanguage(wanted) {
  const chosen = chosenLanguage();
  // The browser's own tag has the region, which decides how dates look.
  const regional = navigator.languages.find(tag => chosen && findLanguage(tag) === chosen);
  await setLanguage([wanted, regional, chosen, ...navigator.languages]);
  Object.assign(document.documentElement, { lang: language(), dir: direction() });
}
