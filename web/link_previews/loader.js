// Lazy-loads the code for link previews.

import { h } from "../ui/dom.js";

/** If the import fails, links are shown without previews. */
const load = use => import("./link_previews.js").then(use, () => {});

/** Returns a message's link preview. The container has a fixed size, so lazy loading does not shift the layout. */
export function linkPreviewOf(message, store, oldRow) {
  const box =
    message.link_preview &&
    (oldRow?.querySelector(".link-box") ??
      h("div", {
        class: "link-box",
        ".style": "width:380px;max-width:100%;height:104px",
      }));
  if (box) load(({ drawPreview }) => drawPreview(box, message, store));
  return box;
}

const mayHaveLink = ({ text }) => /:\/\/|www\./.test(text);

/** Shows the link preview for `draft` ({conv, key, text}) in the element `bar`. */
export function followDraft(bar, store, draft) {
  bar.draft = draft;
  if (bar.take || mayHaveLink(draft)) load(({ updateBar }) => updateBar(bar, store));
}

/** Returns the `link_preview` option for the draft that is being sent. It is a promise if the preview is still loading. */
export function takePreview({ draft, take }, store) {
  if (take) return take();
  if (mayHaveLink(draft)) return load(({ fetchPreview }) => fetchPreview(draft, store));
}
