// Informs the user, once per browser, that an admin or operator has reset their password.

import { keyOf } from "../base_url.js";
import { deviceStorage } from "../browser/storage.js";

const SEEN_KEY = keyOf("reset-seen");

/** `reset` is the optional `password_reset` field of the `hello` response. */
export function showResetNotice(reset) {
  if (!reset || deviceStorage.getItem(SEEN_KEY) === String(reset.ts)) return;
  import("./reset_dialog.js").then(
    ({ showResetDialog }) => showResetDialog(reset, () => deviceStorage.setItem(SEEN_KEY, reset.ts)),
    () => {}, // the notice is still unseen, so a later connection or page load shows it
  );
}
