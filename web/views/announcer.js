// Tells screen readers about new messages.

import { mentionsUser } from "../client/mentions.js";
import { t } from "../i18n/i18n.js";
import { h } from "../ui/dom.js";
import { authoredText } from "../ui/format.js";

/** Returns an element that screen readers read aloud: new messages in the open
 * conversation, and mentions of the user in others. */
export function announcer(store) {
  const region = h("div", { class: "visually-hidden", "aria-live": "polite" });
  let announced;
  // A screen reader can still go to the region, so it must not keep deleted text.
  store.client.on("entries", ({ conversation }) => {
    if (conversation.conv === announced?.conv && conversation.log.at(announced.seq)?.deleted) region.textContent = "";
  });
  store.on("messages", async ({ conversation, messages }) => {
    const isOpen = conversation.conv === store.openConv;
    const message = isOpen
      ? messages.findLast(
          line => !line.thread_only || line.thread === store.reading.thread || line.participants?.includes(store.me),
        )
      : messages.findLast(line => line.seq > conversation.read && mentionsUser(line, store.me));
    if (!message || message.from === store.me || store.blocks.hasAuthorOf(message)) return;
    await store.profiles.load([message.from]);
    const [name, text] = [store.profiles.authorOf(message), store.summaryOf(message)];
    announced = { conv: conversation.conv, seq: message.seq };
    region.textContent = isOpen
      ? authoredText(name, text)
      : t("{name} mentions you in {title}: {text}", { name, title: store.titleOf(conversation), text });
  });
  return region;
}
