// The compact mode of the conversation list. The choice is stored per browser, because it depends on the screen size.

import { keyOf } from "../base_url.js";
import { deviceStorage } from "../browser/storage.js";
import { t } from "../i18n/i18n.js";
import { h } from "../ui/dom.js";

const KEY = keyOf("compact-list");

export function isCompact() {
  return deviceStorage.getItem(KEY) === "true";
}

export function compactSetting(store) {
  const onChange = ({ target }) => {
    deviceStorage.setItem(KEY, target.checked);
    store.changed();
  };
  return h(
    "label",
    { class: "check-row" },
    h("input", { type: "checkbox", ".checked": isCompact(), onChange }),
    t("Compact conversation list"),
  );
}
