// Tells screen readers about new messages.

import { h } from "../ui/dom.js";
import { beginning_of, name_of, text_of } from "../ui/format.js";

/** Returns an element that screen readers read aloud: new messages in the open
 * conversation, and mentions of the user in others. */
export function announcer(store) {
  const region = h("div", { class: "visually-hidden", "aria-live": "polite" });
  store.on("messages", ({ conversation, messages }) => {
    const last = messages.at(-1);
    const name = messages.findLast(({ seq, mentions }) =>
      seq > conversation.read && mentions?.includes(store.me));
    if (conversation.conv === store.open_conv && last.from !== store.me)
      region.textContent = `${last.from}: ${beginning_of(text_of(last))}`;
    else if (conversation.conv !== store.open_conv && name)
      region.textContent = `${name.from} mentions you in `
        + `${name_of(conversation)}: ${beginning_of(text_of(name))}`;
  });
  return region;
}
