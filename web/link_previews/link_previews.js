// Renders link previews, in messages and above the composer.

import { linkedImage } from "../files/linked.js";
import { t } from "../i18n/i18n.js";
import { h, iconButton } from "../ui/dom.js";
import { parseText } from "../ui/markdown.js";
import "./link_previews.css";

/** Debounce delay before fetching a preview, because the user may still be typing the URL. */
const TYPING_PAUSE_MS = 700;

const withoutWww = host => host.replace(/^www\./, "");
const normalized = url => (URL.canParse(url) ? new URL(url).href : url);

/**
 * Shows both the link's host and the final host, because a site may redirect the server's preview request to a
 * different place than it redirects users.
 */
function hostsOf({ url, host }) {
  const hosts = new Set([URL.canParse(url) ? new URL(url).host : url, host].map(withoutWww));
  return h(
    "span",
    { class: "link-hosts" },
    [...hosts].flatMap((name, i) => [i > 0 && "→", h("small", {}, h("bdi", {}, name))]),
  );
}

function previewOf(preview, store) {
  const { url, title, description, picture } = preview;
  // Excluded from the tab order, because the message text contains the same link.
  return h(
    "a",
    { class: "link-card", href: url, target: "_blank", rel: "noopener noreferrer", tabindex: -1 },
    h(
      "span",
      { class: "link-words" },
      hostsOf(preview),
      h("strong", { dir: "auto" }, title),
      description && h("span", { dir: "auto" }, description),
    ),
    picture && h("span", { class: "link-picture" }, linkedImage(picture, store)),
  );
}

/** Returns the HTTP(S) links in Markdown text, ignoring code. */
function findLinks(text) {
  const linksIn = ({ href, children = [] }) => href ?? children.flatMap(linksIn);
  return parseText(text)
    .flatMap(linksIn)
    .filter(href => /^https?:/.test(href));
}

/**
 * Renders a preview only if the message really links to its URL. The server does not parse Markdown, so it also accepts
 * a URL that appears only as the label of a different link.
 */
export function drawPreview(box, { link_preview: preview, body }, store) {
  box.hidden = !findLinks(body.text).map(normalized).includes(normalized(preview.url));
  if (!box.firstChild) box.append(previewOf(preview, store));
}

/** Returns the link to preview. Links to this server are never previewed, because they may contain secrets. */
function findFirstLink(text) {
  const [url] = findLinks(text);
  return url?.includes(".") && !url.startsWith(`${location.origin}/`) ? url : undefined;
}

/** Resolves with the `link.preview` response for a draft, if any. Errors are ignored, because many links have no preview. */
export async function fetchPreview({ conv, text }, store) {
  const url = findFirstLink(text);
  if (!url || !store.may("link_preview") || !store.client.knows("link.preview")) return undefined;
  const response = await store.client.previewLink(conv, url).catch(() => {});
  return response?.card && response;
}

class DraftPreview {
  #bar;
  #store;
  #draft = {}; // {conv, key, text, url, fetching, isSent}
  #timer;
  #response; // the `link.preview` response that is currently shown
  #removed = new Map(); // draft key -> URL whose preview the user dismissed

  constructor(bar, store) {
    this.#bar = bar;
    this.#store = store;
    bar.className = "link-bar";
    bar.role = "status";
    bar.take = () => this.#take();
  }

  update() {
    const { conv, key, text } = this.#bar.draft;
    const before = this.#draft;
    const url = findFirstLink(text);
    if (!text) this.#removed.delete(key);
    if (key === before.key && url === before.url) return Object.assign(before, { text });
    this.#drop();
    const draft = (this.#draft = { conv, key, text, url });
    const isTyped = key === before.key && text.length - before.text.length < 4;
    if (this.#wantsPreview(draft)) this.#timer = setTimeout(() => this.#fetch(draft), isTyped ? TYPING_PAUSE_MS : 0);
  }

  #wantsPreview({ key, url }) {
    return url && url !== this.#removed.get(key);
  }

  async #fetch(draft) {
    const response = await (draft.fetching = fetchPreview(draft, this.#store));
    if (!response || draft.isSent) return;
    if (draft !== this.#draft) return this.#deletePicture(response);
    this.#response = response;
    this.#bar.replaceChildren(
      previewOf(response.card, this.#store),
      iconButton("close", t("Remove preview"), () => this.#remove()),
    );
  }

  #remove() {
    this.#removed.set(this.#draft.key, this.#draft.url);
    this.#bar.closest("form").querySelector("textarea").focus();
    this.#drop();
  }

  #take() {
    this.update();
    const draft = Object.assign(this.#draft, { isSent: true });
    const response = this.#wantsPreview(draft)
      ? (this.#response ?? draft.fetching ?? fetchPreview(draft, this.#store))
      : undefined;
    this.#response = undefined;
    this.#drop();
    this.#draft = {};
    return response;
  }

  #drop() {
    clearTimeout(this.#timer);
    this.#deletePicture(this.#response);
    this.#response = undefined;
    this.#bar.replaceChildren();
  }

  /** Deletes an unused preview image. If this fails, the image expires within a day. */
  #deletePicture(response) {
    if (response?.card.picture) this.#store.client.cancelUpload(response.card.picture).catch(() => {});
  }
}

const draftPreviews = new WeakMap();

export function updateBar(bar, store) {
  if (!draftPreviews.has(bar)) draftPreviews.set(bar, new DraftPreview(bar, store));
  draftPreviews.get(bar).update();
}
