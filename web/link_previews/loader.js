// Loads the code for link previews when the page first needs it.

import { h } from "../ui/dom.js";

/** Without it, a link just has no card. */
const load = use => import("./link_previews.js").then(use, () => {});

/** The card of a message. Its box has the final size at once, so that nothing jumps. */
export function linkCardOf(message, store, oldRow) {
  const box =
    message.link_preview &&
    (oldRow?.querySelector(".link-box") ??
      h("div", {
        class: "link-box",
        ".style": "width:380px;max-width:100%;height:104px",
      }));
  if (box) load(({ drawCard }) => drawCard(box, message, store));
  return box;
}

/** Shows the card of `draft`, which is {conv, key, text}, in the element `bar`. Once the code
 * is here, `bar.takeCard()` returns the option `link_preview` for the message. */
export function followDraft(bar, store, draft) {
  bar.draft = draft;
  if (bar.takeCard || /:\/\/|www\./.test(draft.text)) load(({ updateBar }) => updateBar(bar, store));
}
