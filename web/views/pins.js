// The bar above a conversation with the newest pinned message. A click
// opens the list of all pinned messages.

import { filesOf } from "../files/message_files.js";
import { numberText, t } from "../i18n/i18n.js";
import { drawWhileOpen, showDialog } from "../ui/dialog.js";
import { h, icon, reconcile } from "../ui/dom.js";
import { authoredText, fullTimeOf, hueOf } from "../ui/format.js";
import { guardedRow, usersVersionOf, textVersionOf, wordsOf } from "./message_row.js";

function rowOf(message, store, onGoTo) {
  const { seq, from, ts } = message;
  const { mayPin } = store;
  return {
    key: seq,
    version: JSON.stringify([textVersionOf(message), mayPin, usersVersionOf(message, store)]),
    build: () =>
      h(
        "li",
        {},
        h(
          "div",
          { class: "pin-words" },
          h("span", { class: `author hue-text-${hueOf(from)}` }, store.profiles.authorOf(message)),
          h("time", {}, fullTimeOf(ts)),
          filesOf(message, store),
          wordsOf(message, store),
        ),
        h(
          "div",
          { class: "pin-actions" },
          h("button", { type: "button", onClick: () => onGoTo(seq) }, t("Go to message")),
          mayPin &&
            h(
              "button",
              {
                type: "button",
                onClick: () => store.togglePin(message),
              },
              t("Unpin"),
            ),
        ),
      ),
  };
}

function showPins(store) {
  const list = h("ul", { class: "pins" });
  const dialog = showDialog(t("Pinned messages"), list);
  function goTo(seq) {
    dialog.close();
    store.reading.goTo(seq);
  }
  drawWhileOpen(dialog, store, () => {
    const { messages } = store.pins;
    if (!store.current || messages.length === 0) return dialog.close();
    reconcile(
      list,
      messages.map(pinned => guardedRow(pinned, message => rowOf(message, store, goTo))),
    );
  });
}

export function pinsView(store) {
  const newest = h("span", { class: "pin-newest" });
  const count = h("span", { class: "badge" });
  const bar = h(
    "button",
    {
      type: "button",
      class: "pin-bar",
      title: t("Pinned messages"),
      onClick: () => showPins(store),
    },
    icon("pin"),
    newest,
    count,
  );

  function draw() {
    const { messages } = store.pins;
    bar.hidden = messages.length === 0;
    if (!bar.hidden)
      newest.textContent = authoredText(store.profiles.authorOf(messages[0]), store.summaryOf(messages[0]));
    count.textContent = numberText(messages.length);
  }
  return { element: h("div", {}, bar), draw };
}
