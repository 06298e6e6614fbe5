// The part of the service worker that lets the web client start offline. It caches the static files of one build. API
// responses are never cached here, because the SDK has its own cache.
//
// The bundler defines BUILD as {version, files, catalogues}, with the main script first in `files`. A new build's
// worker activates only after all old tabs have closed, so those tabs can still lazy-load their code.

const { scope } = self.registration;
/** Includes the scope, because several servers may share an origin. */
const CACHE_PREFIX = `caucus ${scope} `;
const CACHE = CACHE_PREFIX + BUILD.version;
const PAGES = ["", "index.html", "admin"];
/** Network timeout before the cached page is served. On a poor connection, a request can hang for minutes. */
const REQUEST_TIMEOUT_MS = 4000;

/** Precaches this build. On failure, the old worker stays active and the next visit retries. */
async function keepBuild() {
  const page = await fetch(scope);
  // During a rolling upgrade, a load balancer may serve the page and the worker from different versions.
  if (!(await page.clone().text()).includes(BUILD.files[0])) throw new Error("The page belongs to another build.");
  const cache = await caches.open(CACHE);
  const catalogue = BUILD.catalogues[await followPageLanguage()];
  await cache.addAll(BUILD.files.concat(catalogue ?? []));
  await cache.put(scope, page);
}

async function dropOtherBuilds() {
  for (const name of await caches.keys())
    if (name.startsWith(CACHE_PREFIX) && name !== CACHE) await caches.delete(name);
}

function findKept(url) {
  // Treat a storage error as a cache miss.
  return caches.match(url, { cacheName: CACHE, ignoreVary: true }).catch(() => undefined);
}

/** Fetches and caches the translations for a language that was selected after installation. */
async function fetchAndKeep(request) {
  const response = await fetch(request);
  if (response.ok)
    // A storage error must not fail the request.
    await caches
      .open(CACHE)
      .then(cache => cache.put(request, response.clone()))
      .catch(() => {});
  return response;
}

/** Network first, so that a reload picks up the latest build. Falls back to the cached page. */
async function loadPage(request) {
  const fetched = fetch(request);
  const response = await Promise.race([
    fetched.catch(() => null),
    new Promise(resolve => setTimeout(resolve, REQUEST_TIMEOUT_MS)),
  ]);
  // Also use the cache on a 5xx status, which a reverse proxy returns when the node is down.
  return response?.status < 500 ? response : ((await findKept(scope)) ?? fetched);
}

self.addEventListener("install", event => event.waitUntil(keepBuild()));
self.addEventListener("activate", event => event.waitUntil(dropOtherBuilds()));
self.addEventListener("fetch", event => {
  const { request } = event;
  if (request.method !== "GET" || !request.url.startsWith(scope)) return;
  const [path] = request.url.slice(scope.length).split(/[?#]/);
  if (request.mode === "navigate" && PAGES.includes(path)) event.respondWith(loadPage(request));
  else if (Object.values(BUILD.catalogues).includes(path))
    event.respondWith(findKept(request.url).then(kept => kept ?? fetchAndKeep(request)));
  else if (BUILD.files.includes(path)) event.respondWith(findKept(request.url).then(kept => kept ?? fetch(request)));
});
