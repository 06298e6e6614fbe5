// Reply UI inside a message bubble: the quoted message and the reply count.

import { kindOf } from "../files/kinds.js";
import { linkedImage } from "../files/linked.js";
import { t, tn } from "../i18n/i18n.js";
import { h, icon } from "../ui/dom.js";
import { hueOf } from "../ui/format.js";

/** Returns the quote preview for message `seq`, in its current state: {from, name, text, picture?}. */
export function quoteOf(seq, store) {
  const original = store.reading.messageAt(seq);
  if (!original)
    return {
      from: "",
      name: t("Earlier message"),
      text:
        seq < store.current?.log.firstSeq
          ? t("Not available")
          : original === null
            ? t("Message deleted")
            : t("Loading…"),
    };
  const { from } = original;
  const files = store.blocks.folds(original) ? [] : original.files;
  return {
    from,
    name: store.profiles.authorOf(original),
    text: store.summaryOf(original),
    picture: files?.find(file => kindOf(file) === "picture"),
  };
}

export function quoteButton(seq, store, onGoTo) {
  const { from, name, text, picture } = quoteOf(seq, store);
  return h(
    "button",
    {
      // Excluded from the tab order. Keyboard users have the same action in the "More" menu.
      type: "button",
      class: `quote hue-text-${hueOf(from)}`,
      tabindex: -1,
      title: t("Go to original message"),
      onClick: () => onGoTo(seq),
    },
    h("strong", {}, name),
    h("span", { dir: "auto" }, text),
    picture && linkedImage(picture.thumbnail ?? picture.id, store),
  );
}

export function repliesText(count) {
  return tn("{count} reply", "{count} replies", count);
}

export function newRepliesText(count) {
  return tn("{count} new reply", "{count} new replies", count);
}

export function repliesButton({ seq, replies }, store, onOpen) {
  const unread = store.reading.countUnreadIn(seq);
  return h(
    "button",
    { type: "button", class: "replies", onClick: () => onOpen(seq) },
    icon("thread"),
    repliesText(replies),
    unread > 0 && h("span", { class: "badge" }, tn("{count} new", "{count} new", unread)),
  );
}
