// Tells screen readers about new messages.

import { h } from "../ui/dom.js";
import { beginningOf, nameOf, textOf } from "../ui/format.js";

/** Returns an element that screen readers read aloud: new messages in the open
 * conversation, and mentions of the user in others. */
export function announcer(store) {
  const region = h("div", { class: "visually-hidden", "aria-live": "polite" });
  store.on("messages", ({ conversation, messages }) => {
    const last = messages.at(-1);
    const name = messages.findLast(({ seq, mentions }) =>
      seq > conversation.read && mentions?.includes(store.me));
    if (conversation.conv === store.openConv && last.from !== store.me)
      region.textContent = `${last.from}: ${beginningOf(textOf(last))}`;
    else if (conversation.conv !== store.openConv && name)
      region.textContent = `${name.from} mentions you in `
        + `${nameOf(conversation)}: ${beginningOf(textOf(name))}`;
  });
  return region;
}
