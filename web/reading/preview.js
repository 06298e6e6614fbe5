// Shows a public group's messages to a user who has not joined it. There are no live updates.

import { isMessage } from "../client/entries.js";
import { t, tc } from "../i18n/i18n.js";
import { textButton } from "../ui/dialog.js";
import { h, orElse } from "../ui/dom.js";
import { shortTimeOf, unsupportedText } from "../ui/format.js";
import { formattedText } from "../views/formatted_text.js";
import "./preview.css";

const PAGE = 30;
/** How many events after a linked message are shown with it. */
const CONTEXT = 10;

function rowOf(message, store, linkedSeq) {
  const { profiles } = store;
  const words = () => formattedText(message, user => h("bdi", { class: "mention" }, `@${profiles.nameOf(user)}`));
  const hasText = message.body?.text && !store.blocks.folds(message);
  return h(
    "li",
    { "aria-current": message.seq === linkedSeq && "true" },
    h("strong", {}, h("bdi", {}, profiles.authorOf(message))),
    " ",
    h("time", {}, shortTimeOf(message.ts), message.reply_to && ` · ${tc("noun", "Reply")}`),
    h("div", { class: "text", dir: "auto" }, hasText ? orElse(words, unsupportedText) : store.summaryOf(message)),
  );
}

/** Returns {title, element, reveal}, or rejects if the user may not preview the group. `seq` is a linked message. */
export async function loadPreview(store, conv, seq) {
  const list = h("ul");
  let before = seq ? seq + CONTEXT : undefined;
  const earlier = textButton(t("Show earlier messages"), () => store.attempt(loadPage));
  const latest = textButton(t("Show the latest messages"), () => store.attempt(showLatest));
  async function showLatest() {
    before = undefined;
    list.replaceChildren();
    await loadPage();
    latest.hidden = true;
    list.lastChild?.scrollIntoView({ block: "nearest" });
  }
  async function loadPage() {
    const page = await store.client.preview(conv, { before, limit: PAGE });
    const messages = page.messages.filter(
      message => isMessage(message) && message.deleted === undefined && (!message.thread_only || message.seq === seq),
    );
    await store.profiles.load(messages.flatMap(({ from, mentions = [] }) => [from, ...mentions]));
    list.prepend(...messages.map(message => rowOf(message, store, seq)));
    before = page.from_seq;
    earlier.hidden = !page.more;
    return page;
  }
  const { title, to_seq } = await loadPage();
  latest.hidden = !seq || to_seq < seq + CONTEXT - 1;
  return {
    title,
    element: h(
      "div",
      { class: "group-preview", tabindex: 0, role: "group", "aria-label": t("Messages") },
      earlier,
      list,
      latest,
    ),
    reveal: () => (list.querySelector("[aria-current]") ?? list.lastChild)?.scrollIntoView({ block: "nearest" }),
  };
}
