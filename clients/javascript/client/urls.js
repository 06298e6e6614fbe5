// Converts between a server's HTTP base URL and its WebSocket URL. These functions do not use the URL class, which is
// incomplete in React Native. They pass a malformed URL through, so that `fetch` or WebSocket reports the error.

/** Captures the scheme without its "s", the rest of the origin, the path and the query. A browser needs no origin. */
const PARTS = /^(?:(http|ws)(s?:\/\/[^/?#]+))?(\/[^?#]*)?(\?[^#]*)?(?:#.*)?$/i;

/** Returns `url` with this scheme, "http" or "ws", and with `makeRest(path, query)` after the origin. */
function convertUrl(url, scheme, makeRest) {
  const text = url?.href ?? url;
  if (typeof text !== "string") throw new TypeError("url must be a string such as http://127.0.0.1:8080");
  return text
    .trim()
    .replace(
      PARTS,
      (_all, _scheme, origin, path = "", query = "") => (origin ? scheme + origin : "") + makeRest(path, query),
    );
}

const prefixOf = path => path.replace(/(\/+ws)?\/*$/, "");

/** Returns the base URL, without a trailing slash. `url` may be an HTTP or WebSocket URL, with or without "/ws". */
export function httpUrlOf(url) {
  return convertUrl(url, "http", (path, query) => prefixOf(path) + query);
}

/**
 * Returns the WebSocket URLs to try for `url`. There are two for "wss://host/chat", because "/chat" is either a path
 * prefix or a reverse proxy's own name for "/ws".
 */
export function socketUrlsOf(url) {
  const usual = convertUrl(url, "ws", (path, query) => `${prefixOf(path)}/ws${query}`);
  return /^(wss?:\/\/[^/?]+)?\/[^?]/i.test(url) ? [usual, String(url)] : [usual];
}

/** Returns the base URL for the exact URL of a WebSocket, such as `client.url`. */
export function baseOf(url) {
  return convertUrl(url, "http", path => path.replace(/\/[^/]*$/, ""));
}
