// Elements that display a file and keep its signed URL current. A signed URL is fetched asynchronously, expires, and
// changes on failover.

import { h } from "../ui/dom.js";

/** Minimum delay before a failed image is retried on the next render. Doubles with each failure. */
const RETRY_MS = 2000;

/** The redraw callbacks of `keepDrawn`, keyed by UI store and then by element. */
const drawings = new WeakMap();

/** Calls `draw` now, and after each store change while `element` is in the DOM. */
export function keepDrawn(element, store, draw) {
  if (!drawings.has(store)) {
    drawings.set(store, new WeakMap());
    store.on("change", () =>
      document.querySelectorAll("[data-linked]").forEach(linked => drawings.get(store).get(linked)?.()),
    );
  }
  drawings.get(store).set(element, draw);
  element.dataset.linked = "";
  draw();
  return element;
}

/**
 * Returns an <img> whose `data-state` is "loading", "loaded" or "failed". The server rejects images that would take too
 * much memory to decode. `isUnchecked` skips that check, so set it only for an image that the user opened.
 */
export function linkedImage(id, store, alt = "", { isUnchecked = false } = {}) {
  let failures = 0;
  let retryAt = Infinity;
  const image = h("img", {
    alt,
    loading: "lazy",
    draggable: "false",
    "data-state": "loading",
    onLoad: () => {
      image.dataset.state = "loaded";
    },
    onError: () => {
      image.dataset.state = "failed";
      retryAt = performance.now() + RETRY_MS * 2 ** failures++;
    },
  });
  return keepDrawn(image, store, () => {
    const link = image.dataset.state !== "loaded" && store.links.urlOf(id);
    const url = link && (isUnchecked ? link : `${link}?image`);
    if (url && (url !== image.src || retryAt <= performance.now())) {
      retryAt = Infinity;
      image.src = url;
    }
  });
}

/** `tag` is "video" or "audio". Playback continues from the same position when the signed URL changes. */
export function linkedPlayer(tag, id, store, label) {
  const player = h(tag, { controls: true, playsinline: true, preload: "metadata", "aria-label": label });
  return keepDrawn(player, store, () => {
    const url = store.links.urlOf(id);
    // Keep the current source while offline, because the URL changes with every node that the client tries.
    if (!url || url === player.src || (player.src && store.client.state !== "online")) return;
    const { currentTime, paused, playbackRate } = player;
    Object.assign(player, { src: url, currentTime, playbackRate });
    if (!paused) player.play().catch(() => {}); // on failure, the player simply stays paused
  });
}

export function downloadLink(id, store, attributes, ...children) {
  // Use a new tab: `download` is ignored for cross-origin URLs, so an error response would replace the app.
  const link = h("a", { download: true, target: "_blank", ...attributes }, ...children);
  return keepDrawn(link, store, () => {
    const url = store.links.urlOf(id);
    if (!url) link.removeAttribute("href");
    else if (link.href !== `${url}?download`) link.href = `${url}?download`;
  });
}
