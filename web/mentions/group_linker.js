// Loads the code for channel links when the first imported message needs it.

import { textOf } from "../ui/format.js";

/** @type {any} */
let links;
let isRequested = false;

/**
 * Returns a function that adds the links to the message's parsed text. Undefined if there are none, or while loading.
 * @param {any} message
 * @param {any} store
 */
export function groupLinkerOf(message, store) {
  if (!message.imported || !store.showSwitcher || !/[#~]/.test(textOf(message))) return;
  // Without the code, for example offline, the names stay plain text.
  if (!isRequested)
    import("../ui/markdown/group_links.js").then(
      loaded => {
        links = loaded;
        store.changed();
      },
      () => {},
    );
  isRequested = true;
  return links?.linkerOf(message, store);
}
