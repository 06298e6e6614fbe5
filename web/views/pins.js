// The bar above a conversation with the newest pinned message. A click
// opens the list of all pinned messages.

import { h, icon, iconButton, reconcile } from "../ui/dom.js";
import { beginningOf, fullTimeOf, hueOf, textOf } from "../ui/format.js";
import { wordsOf } from "./message_row.js";

function rowOf(message, store) {
  const { seq, from, ts, edited } = message;
  const { mayPin, me } = store;
  return {
    key: seq, version: JSON.stringify([edited, mayPin]),
    build: () => h("li", {},
      h("div", { class: "pin-words" },
        h("span", { class: `author hue-text-${hueOf(from)}` }, from),
        h("time", {}, fullTimeOf(ts)), wordsOf(message, me)),
      mayPin && iconButton("close", "Unpin",
                           () => store.togglePin(message))),
  };
}

export function pinsView(store) {
  const newest = h("span", { class: "pin-newest", dir: "auto" });
  const count = h("span", { class: "badge" });
  const bar = h("button", {
    type: "button", class: "pin-bar", title: "Pinned messages",
    onClick: () => dialog.showModal(),
  }, icon("pin"), newest, count);
  const list = h("ul", { class: "pins" });
  const dialog = h("dialog", { class: "dialog", "aria-labelledby": "pins-h" },
    h("header", {}, h("h2", { id: "pins-h" }, "Pinned messages"),
      iconButton("close", "Close", () => dialog.close())), list);

  function draw() {
    const { messages } = store.pins;
    bar.hidden = messages.length === 0;
    if (bar.hidden)
      dialog.close();
    else
      newest.textContent
        = `${messages[0].from}: ${beginningOf(textOf(messages[0]))}`;
    count.textContent = messages.length;
    reconcile(list, messages.map(message => rowOf(message, store)));
  }
  return { element: h("div", {}, bar, dialog), draw };
}
