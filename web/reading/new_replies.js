// A bar above the timeline that links to a thread with unread replies or, failing that, with a draft. The thread's root
// message may be far out of view.

import { countReplies } from "../client/threads.js";
import { t } from "../i18n/i18n.js";
import { h, icon } from "../ui/dom.js";
import { newRepliesText, quoteOf } from "./quote.js";

/** Finds another thread with unread replies or a draft. Returns {thread, label, text}, or undefined. */
function findNextThread(store) {
  const isElsewhere = ({ thread }) => thread && thread !== store.reading.thread;
  const replies = store.unreadRepliesOf(store.current).filter(isElsewhere);
  if (replies.length > 0) {
    const { thread } = replies.find(({ mention }) => mention) ?? replies[0];
    return { thread, label: newRepliesText(countReplies(replies)), text: quoteOf(thread, store).text };
  }
  const draft = store.drafts.allIn(store.openConv).find(isElsewhere);
  return draft && { ...draft, label: t("Draft") };
}

/** Builds the bar that links to a thread with unread replies or a draft. Returns {element, draw}. */
export function newRepliesBar(store) {
  const label = h("strong");
  const subject = h("span", { dir: "auto" });
  const element = h(
    "button",
    {
      type: "button",
      class: "new-replies",
      hidden: true,
      onClick: () => store.reading.openThread(findNextThread(store).thread),
    },
    icon("thread"),
    label,
    subject,
  );

  function draw() {
    const next = findNextThread(store);
    element.hidden = !next;
    label.textContent = next?.label ?? "";
    subject.textContent = next?.text ?? "";
  }
  return { element, draw };
}
