// A banner for unsent text whose conversation the user cannot open, for example after being removed from a group.

import { t, tn } from "../i18n/i18n.js";
import { h } from "../ui/dom.js";

/** @param {any} store */
export function unsentBar(store) {
  const element = h("div", { class: "offer", role: "status" });
  const onClick = () => store.attempt(async () => (await import("./unsent_dialog.js")).showUnsent(store));
  let drawn = 0;
  store.on("change", () => {
    const { length } = store.unsent.stranded;
    if (length === drawn) return;
    drawn = length;
    element.replaceChildren();
    if (length > 0)
      element.append(
        h("span", {}, tn("{count} message was not sent.", "{count} messages were not sent.", length)),
        h("button", { type: "button", onClick }, t("Show")),
      );
  });
  return element;
}
