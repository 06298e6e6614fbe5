// The bar above a conversation with the newest pinned message. A click
// opens the list of all pinned messages.

import { h, icon, iconButton, reconcile } from "../ui/dom.js";
import { fullTimeOf, hueOf } from "../ui/format.js";
import { peopleVersionOf, wordsOf } from "./message_row.js";

function rowOf(message, store, onGoTo) {
  const { seq, from, ts, edited } = message;
  const { mayPin } = store;
  return {
    key: seq,
    version: JSON.stringify([edited, mayPin, peopleVersionOf(message, store)]),
    build: () => h("li", {},
      h("div", { class: "pin-words" },
        h("span", { class: `author hue-text-${hueOf(from)}` },
          store.profiles.nameOf(from)),
        h("time", {}, fullTimeOf(ts)), wordsOf(message, store)),
      h("div", { class: "pin-actions" },
        h("button", { type: "button", onClick: () => onGoTo(seq) },
          "Go to message"),
        mayPin && h("button", {
          type: "button", onClick: () => store.togglePin(message) }, "Unpin"))),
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

  function goTo(seq) {
    dialog.close();
    store.reading.goTo(seq);
  }

  function draw() {
    const { messages } = store.pins;
    bar.hidden = messages.length === 0;
    if (bar.hidden)
      dialog.close();
    else
      newest.textContent = `${store.profiles.nameOf(messages[0].from)}: `
        + store.summaryOf(messages[0]);
    count.textContent = messages.length;
    reconcile(list, messages.map(message => rowOf(message, store, goTo)));
  }
  return { element: h("div", {}, bar, dialog), draw };
}
