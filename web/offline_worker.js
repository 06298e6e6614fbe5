// The part of the service worker that lets the page start without a network. It
// keeps the files of one build, and never an answer of the API: the client has its own cache.
//
// The bundler defines BUILD: {version, files, catalogues}, the page's script first. The worker
// of a new build waits until all old tabs are closed, so these can still load the
// rest of their code.

const { scope } = self.registration;
/** Has the path, because several nodes may share a host. */
const CACHE_PREFIX = `caucus ${scope} `;
const CACHE = CACHE_PREFIX + BUILD.version;
const PAGES = ["", "index.html", "admin"];
/** A phone with a bad signal would otherwise show nothing for minutes. */
const PATIENCE_MS = 4000;

/** If this fails, the old worker stays, and the next visit tries again. */
async function keepBuild() {
  const page = await fetch(scope);
  // During an upgrade, a proxy may lead to nodes of two versions.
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
  return caches.match(url, { cacheName: CACHE, ignoreVary: true }).catch(() => undefined); // broken storage must not break the page
}

/** Keeps the catalogue of a language that the person chooses later. */
async function fetchAndKeep(request) {
  const response = await fetch(request);
  if (response.ok)
    // broken storage must not break the page
    await caches
      .open(CACHE)
      .then(cache => cache.put(request, response.clone()))
      .catch(() => {});
  return response;
}

/** Asks the node first, so that a reload always brings the newest build. */
async function loadPage(request) {
  const fetched = fetch(request);
  const response = await Promise.race([
    fetched.catch(() => null),
    new Promise(resolve => setTimeout(resolve, PATIENCE_MS)),
  ]);
  // A proxy answers 502 or 503 for a dead node.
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
