// Elements that show a file. They follow the store by themselves, because an
// address arrives late, expires, and changes with the node.

import { h } from "../ui/dom.js";

/** A picture that has failed loads again at the first redraw after this time,
 * which doubles with each failure. */
const RETRY_MS = 2000;

/** store -> element -> draw */
const drawings = new WeakMap();

/** Calls `draw` now, and after each change while `element` is in the page. */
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

/** Its `data-state` is "loading", "loaded" or "failed". The node rejects an image that would
 * take too much memory to decode. Pass `isUnchecked` only for one that the user has opened. */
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

/** `tag`: "video" or "audio". With a new address it goes on where it was. */
export function linkedPlayer(tag, id, store, label) {
  const player = h(tag, { controls: true, playsinline: true, preload: "metadata", "aria-label": label });
  return keepDrawn(player, store, () => {
    const url = store.links.urlOf(id);
    // Without a connection the client tries all nodes in turn.
    if (!url || url === player.src || (player.src && store.client.state !== "online")) return;
    const { currentTime, paused, playbackRate } = player;
    Object.assign(player, { src: url, currentTime, playbackRate });
    if (!paused) player.play().catch(() => {}); // its controls show that it has stopped
  });
}

export function downloadLink(id, store, attributes, ...children) {
  // At another node `download` has no effect, and an error would replace the page.
  const link = h("a", { download: true, target: "_blank", ...attributes }, ...children);
  return keepDrawn(link, store, () => {
    const url = store.links.urlOf(id);
    if (!url) link.removeAttribute("href");
    else if (link.href !== `${url}?download`) link.href = `${url}?download`;
  });
}
