// Lists the files that count for the user's quota.

import { ask } from "../ui/ask.js";
import { showDialog, textButton } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { nameOf } from "../ui/format.js";
import { hashOf } from "../ui/names.js";
import { PagedList, recordText } from "../ui/paged_list.js";
import { sizeText } from "./kinds.js";

function placeOf({ conv, expires }, conversation) {
  if (expires)
    return "not sent";
  if (!conv)
    return "your picture";
  return conversation ? nameOf(conversation) : "in a group that you have left";
}

export function showOwnFiles({ client }) {
  async function remove({ id }, name) {
    if (!await ask({ title: `Delete “${name}”?`, button: "Delete",
                     text: "Nobody can download it afterwards." }))
      return;
    await client.cancelUpload(id).catch(error => {
      throw error.code === "conflict" ? new Error("You may not delete this file.") : error;
    });
    list.update(files => files.filter(other => other.id !== id));
  }
  function show({ conv, seq }) {
    dialog.close();
    location.hash = hashOf(conv, seq);
  }
  function rowOf(file) {
    const name = file.name ?? "Unnamed file";
    const conversation = client.conversations.get(file.conv);
    const isVisible = file.seq >= conversation?.log.firstSeq;
    return h("li", {}, recordText(name, sizeText(file.size), placeOf(file, conversation)),
      isVisible ? textButton("Show", () => show(file))
        : (file.conv || file.expires)
          && textButton("Delete", () => list.attempt(() => remove(file, name)), "quiet danger"));
  }
  const list = new PagedList({
    label: "Files", empty: "You have no files.", rowOf,
    load: async after => {
      await client.loadAllConversations(); // a missing one counts as left
      const { files, next } = await client.listUploads({ after });
      return { items: files, next };
    },
  });
  const dialog = showDialog("Your files", h("div", { class: "stacked" },
    h("p", { class: "hint" }, "To delete a file in one of your conversations, delete its message."),
    list.element));
  list.reload();
}
