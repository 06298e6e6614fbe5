// Lists the unsent texts whose conversation the user cannot open, so that they can be copied or discarded.

import { fileNameOf } from "../files/kinds.js";
import { refusalText } from "../i18n/errors.js";
import { t } from "../i18n/i18n.js";
import { copyText } from "../ui/clipboard.js";
import { drawWhileOpen, showDialog, textButton } from "../ui/dialog.js";
import { h, reconcile } from "../ui/dom.js";
import { shortTimeOf } from "../ui/format.js";
import { recordText } from "../ui/paged_list.js";

/**
 * @param {any} entry An outbox entry.
 * @param {any} client
 */
function rowOf({ conv, cid, at, body, files = [], outcome, isLocalOnly }, client) {
  const text = [body?.text, ...files.map(fileNameOf)].filter(Boolean).join("\n");
  const status = h("span", { class: "hint", role: "status" });
  async function copy() {
    if (await copyText(text)) status.textContent = t("Copied.");
  }
  return h(
    "li",
    { class: "report" },
    recordText(isLocalOnly ? t("Not sent") : t("May have been sent"), shortTimeOf(at), refusalText(outcome)),
    h("blockquote", { class: "reported", dir: "auto" }, text),
    h(
      "span",
      { class: "record-actions" },
      textButton(t("Copy text"), copy),
      textButton(t("Discard"), () => client.outbox.get(cid, conv) && client.discard(cid, conv), "quiet danger"),
    ),
    status,
  );
}

/** @param {any} store */
export function showUnsent(store) {
  const list = h("ul", { class: "records" });
  const dialog = showDialog(t("Not sent"), list);
  drawWhileOpen(dialog, store, () => {
    /** @type {any[]} */
    const entries = store.unsent.stranded;
    if (entries.length === 0) dialog.close();
    reconcile(
      list,
      entries.map(entry => ({ key: entry.cid, version: "", build: () => rowOf(entry, store.client) })),
    );
  });
}
