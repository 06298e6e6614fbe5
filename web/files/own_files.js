// A dialog that lists the files counting towards the user's storage quota.

import { t } from "../i18n/i18n.js";
import { ask } from "../ui/ask.js";
import { showDialog, textButton } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { nameOf } from "../ui/format.js";
import { hashOf } from "../ui/names.js";
import { PagedList, recordText } from "../ui/paged_list.js";
import { sizeText } from "./kinds.js";

function placeOf({ conv, expires }, conversation) {
  if (expires) return t("not sent");
  if (!conv) return t("your profile photo");
  return conversation ? nameOf(conversation) : t("in a group that you have left");
}

export function showOwnFiles({ client }) {
  async function remove({ id }, name) {
    if (
      !(await ask({
        title: t("Delete “{name}”?", { name }),
        button: t("Delete"),
        text: t("The file will no longer be available to anyone."),
      }))
    )
      return;
    await client.cancelUpload(id).catch(error => {
      throw error.code === "conflict" ? new Error(t("You don't have permission to delete this file.")) : error;
    });
    list.update(files => files.filter(other => other.id !== id));
  }
  function show({ conv, seq }) {
    dialog.close();
    location.hash = hashOf(conv, seq);
  }
  function rowOf(file) {
    const name = file.name ?? t("Unnamed file");
    const conversation = client.conversations.get(file.conv);
    const isVisible = file.seq >= conversation?.log.firstSeq;
    return h(
      "li",
      {},
      recordText(name, sizeText(file.size), placeOf(file, conversation)),
      isVisible
        ? textButton(t("Show"), () => show(file))
        : (file.conv || file.expires) &&
            textButton(t("Delete"), () => list.attempt(() => remove(file, name)), "quiet danger"),
    );
  }
  const list = new PagedList({
    label: t("Files"),
    empty: t("You have no files."),
    rowOf,
    load: async after => {
      // Load all conversations first, or `placeOf` would describe an unloaded group as one that the user has left.
      await client.loadAllConversations();
      const { files, next } = await client.listUploads({ after });
      return { items: files, next };
    },
  });
  const dialog = showDialog(
    t("Your files"),
    h(
      "div",
      { class: "stacked" },
      h("p", { class: "hint" }, t("To delete a file in one of your conversations, delete its message.")),
      list.element,
    ),
  );
  list.reload();
}
