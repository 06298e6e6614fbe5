// The bar above a conversation with the newest pinned message. A click
// opens the list of all pinned messages.

import { h, icon, icon_button, reconcile } from "../ui/dom.js";
import { beginning_of, full_time_of, hue_of, text_of } from "../ui/format.js";
import { words_of } from "./message_row.js";

function row_of(message, store) {
  const { seq, from, ts, edited } = message;
  const { may_pin, me } = store;
  return {
    key: seq, version: JSON.stringify([edited, may_pin]),
    build: () => h("li", {},
      h("div", { class: "pin-words" },
        h("span", { class: `author hue-text-${hue_of(from)}` }, from),
        h("time", {}, full_time_of(ts)), words_of(message, me)),
      may_pin && icon_button("close", "Unpin",
                             () => store.toggle_pin(message))),
  };
}

export function pins_view(store) {
  const newest = h("span", { class: "pin-newest", dir: "auto" });
  const count = h("span", { class: "badge" });
  const bar = h("button", {
    type: "button", class: "pin-bar", title: "Pinned messages",
    on_click: () => dialog.showModal(),
  }, icon("pin"), newest, count);
  const list = h("ul", { class: "pins" });
  const dialog = h("dialog", { class: "dialog", "aria-labelledby": "pins-h" },
    h("header", {}, h("h2", { id: "pins-h" }, "Pinned messages"),
      icon_button("close", "Close", () => dialog.close())), list);

  function draw() {
    const { messages } = store.pins;
    bar.hidden = messages.length === 0;
    if (bar.hidden)
      dialog.close();
    else
      newest.textContent
        = `${messages[0].from}: ${beginning_of(text_of(messages[0]))}`;
    count.textContent = messages.length;
    reconcile(list, messages.map(message => row_of(message, store)));
  }
  return { element: h("div", {}, bar, dialog), draw };
}
