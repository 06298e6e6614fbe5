// Shares the UI language with the service worker. A worker cannot read `localStorage`, so the page stores the language
// tag in Cache Storage. The default is English.

import { findLanguage, isEnglish, language, setLanguage } from "./i18n.js";

const CACHE = "caucus.language";
/** A relative URL, which resolves identically for the page and the worker because they share a directory. */
const ADDRESS = "language";

/** Called by the page to publish its language. */
export async function shareLanguage() {
  try {
    if (!isEnglish() || (await caches.has(CACHE)))
      await (await caches.open(CACHE)).put(ADDRESS, new Response(language()));
  } catch {
    // Ignore the error: Cache Storage is missing without HTTPS, but then there is no service worker either.
  }
}

/** Called by the service worker to load the page's language. Returns the matching entry of LANGUAGES. */
export async function followPageLanguage() {
  const shared = await caches.match(ADDRESS, { cacheName: CACHE }).catch(() => undefined);
  await setLanguage(await shared?.text());
  return findLanguage(language());
}
