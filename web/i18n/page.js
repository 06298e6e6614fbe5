// Selects the UI language from the user's setting, falling back to the browser's languages.

import { keyOf } from "../base_url.js";
import { deviceStorage, storeForNextPage } from "../browser/storage.js";
import { direction, findLanguage, language, setLanguage } from "./i18n.js";

const CHOICE_KEY = keyOf("language");

/** Returns the language that the user selected in the settings, if any. */
export function chosenLanguage() {
  return deviceStorage.getItem(CHOICE_KEY);
}

/** Saves the language ("" for the browser default) and reloads, because views translate their strings only once. */
export function chooseLanguage(tag) {
  storeForNextPage(deviceStorage, CHOICE_KEY, tag);
  location.reload();
}

/** Call this before the first render. `wanted` overrides the user's setting. */
export async function applyLanguage(wanted) {
  const chosen = chosenLanguage();
  // Prefer the browser's tag for the chosen language, because its region determines the date format.
  const regional = navigator.languages.find(tag => chosen && findLanguage(tag) === chosen);
  await setLanguage([wanted, regional, chosen, ...navigator.languages]);
  Object.assign(document.documentElement, { lang: language(), dir: direction() });
}
