// Posts the link to a new meeting room, after a confirmation.

import { newMeetingUrl } from "../client/meetings.js";
import { t } from "../i18n/i18n.js";
import { showPrompt } from "../ui/ask.js";
import { h } from "../ui/dom.js";

/**
 * The message is plain text, so it needs no `custom` permission, and every client can show it.
 * @param {any} store
 * @param {string} conv
 * @param {() => void} onSent
 */
export function offerMeeting(store, conv, onSent) {
  const url = newMeetingUrl(store.client);
  if (!url || conv !== store.openConv || document.querySelector("dialog[open]")) return;
  const dialog = showPrompt(
    t("Start a meeting"),
    t("This posts a link to a new room at {host}. Anyone who has the link can join.", { host: new URL(url).host }),
    h("button", { class: "quiet", value: "no" }, t("Cancel")),
    h("button", { class: "primary", value: "yes" }, t("Post link")),
  );
  dialog.addEventListener("close", () => {
    if (dialog.returnValue !== "yes") return;
    // A placeholder would surround the URL with invisible direction marks.
    store.send(`${t("Join the meeting:")} ${url}`, undefined, { conv });
    if (conv === store.openConv) onSent();
  });
}
