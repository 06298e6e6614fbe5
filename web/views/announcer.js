// Announces new messages to screen readers.

import { mentionsUser } from "../client/mentions.js";
import { t } from "../i18n/i18n.js";
import { h } from "../ui/dom.js";
import { authoredText } from "../ui/format.js";

/** Returns an ARIA live region for new messages in the open conversation, and for mentions in other conversations. */
export function announcer(store) {
  const region = h("div", { class: "visually-hidden", "aria-live": "polite" });
  let announced;
  // Clear the live region when its message is deleted, because screen reader users can still navigate to it.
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
