// The bar above a conversation that leads to its threads with unread replies.
// Their first messages may be far up.

import { h, icon } from "../ui/dom.js";
import { newRepliesText, quoteOf } from "./quote.js";

/** Returns {element, draw}. */
export function newRepliesBar(store) {
  const findUnread = () => store.unreadRepliesOf(store.current)
    .filter(({ thread }) => thread !== store.reading.thread);
  const nextOf = replies => (replies.find(({ mention }) => mention) ?? replies[0]).thread;
  const count = h("strong");
  const subject = h("span", { dir: "auto" });
  const element = h("button", {
    type: "button", class: "new-replies", hidden: true,
    onClick: () => store.reading.openThread(nextOf(findUnread())),
  }, icon("thread"), count, subject);

  function draw() {
    const replies = findUnread();
    element.hidden = replies.length === 0;
    if (element.hidden)
      return;
    count.textContent = newRepliesText(replies.length);
    subject.textContent = quoteOf(nextOf(replies), store).text;
  }
  return { element, draw };
}
