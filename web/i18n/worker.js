// The service worker speaks the language of the last page. It cannot read `localStorage`, so
// the page leaves its tag in a cache. Without one, the language is English.

import { findLanguage, isEnglish, language, setLanguage } from "./i18n.js";

export { t, tn } from "./i18n.js";

const CACHE = "caucus.language";
/** The page and its worker are in one folder, so this is the same address for both. */
const ADDRESS = "language";

/** For the page. */
export async function shareLanguage() {
  try {
    if (!isEnglish() || (await caches.has(CACHE)))
      await (await caches.open(CACHE)).put(ADDRESS, new Response(language()));
  } catch {
    // Without HTTPS there are no caches, and no worker either.
  }
}

/** For the worker. Returns the entry of LANGUAGES. */
export async function followPageLanguage() {
  const shared = await caches.match(ADDRESS, { cacheName: CACHE }).catch(() => undefined);
  await setLanguage(await shared?.text());
  return findLanguage(language());
}
