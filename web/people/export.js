// The dialog in which people download their own data.

import { actionForm, showDialog } from "../ui/dialog.js";
import { h } from "../ui/dom.js";

/** Closing the dialog cancels the work. */
export function showExport({ client, me }) {
  const closing = new AbortController();
  const status = h("p", { role: "status" });
  function onProgress(done, total) {
    status.textContent = `Reading conversation ${done + 1} of ${total}…`;
  }
  async function action() {
    const { packOwnData } = await import("./own_data.js");
    const { zip, missing } = await packOwnData(
      client, { user: me, signal: closing.signal, onProgress })
      .finally(() => status.replaceChildren());
    closing.signal.throwIfAborted();
    const name = `caucus-${me}.zip`;
    const link = h("a", { href: URL.createObjectURL(zip), download: name }, name);
    dialog.addEventListener("close", () => URL.revokeObjectURL(link.href));
    status.append(link, " is ready.",
                  missing > 0 ? ` The server no longer has ${missing} of your files.` : "");
    link.click();
  }
  const dialog = showDialog("Download your data", actionForm({ button: "Download", action },
    h("p", {}, "You get a zip file with your profile, your contacts, and the messages "
               + "and files that you have sent."),
    h("p", { class: "hint" }, "For your messages in groups that you have left, ask "
                              + "whoever runs this server."),
    status));
  dialog.addEventListener("close", () => closing.abort());
}
