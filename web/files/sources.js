// The ways in which a user gives files to the page: choose, paste and drop.

import { t } from "../i18n/i18n.js";
import { h } from "../ui/dom.js";

/** Ignores `uploads.off`, which may be out of date. If uploads are still off, the
 * node refuses the file and says why. */
export function knowsUploads({ hello }) {
  return hello.uploads !== undefined;
}

/** A hidden input. Its `click()` opens the browser's dialog. */
export function fileInput(attributes, onFiles) {
  return h("input", {
    type: "file",
    hidden: true,
    ...attributes,
    onChange: ({ target }) => {
      const files = [...target.files];
      target.value = ""; // so that the same file can be chosen again
      if (files.length > 0) onFiles(files);
    },
  });
}

/** Takes the files that are pasted or dropped in `zone`. */
export function acceptFiles(zone, onFiles) {
  zone.addEventListener("paste", event => {
    const { files, types } = event.clipboardData;
    // Office programs add a picture of the text that was copied.
    if (files.length === 0 || (types.includes("text/plain") && types.includes("text/rtf"))) return;
    event.preventDefault();
    onFiles([...files]);
  });
  for (const name of ["dragover", "dragleave", "drop"])
    zone.addEventListener(name, event => {
      if (!event.dataTransfer.types.includes("Files")) return;
      event.preventDefault();
      zone.dataset.dropText = t("Drop files to add them");
      zone.classList.toggle(
        "drop-target",
        name === "dragover" || (name === "dragleave" && zone.contains(event.relatedTarget)),
      );
      if (name === "drop") onFiles([...event.dataTransfer.files]);
    });
}
