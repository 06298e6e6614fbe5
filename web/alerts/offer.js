// A banner that offers to turn on notifications, once per session. It appears when the user first sends or receives a
// message, because that is when notifications become useful.

import { keyOf } from "../base_url.js";
import { deviceStorage } from "../browser/storage.js";
import { t } from "../i18n/i18n.js";
import { h } from "../ui/dom.js";

const ASKED_KEY = keyOf("notifications-offered");

/** `signal` aborts when the session ends. That also ends the push subscription, so the next session asks again. */
export function notificationOffer(store, alerts, signal) {
  const element = h("div", { class: "offer", role: "status" });
  const choice = (label, action) =>
    h(
      "button",
      {
        type: "button",
        onClick: () => {
          element.replaceChildren();
          action?.();
        },
      },
      label,
    );
  store.on("messages", async () => {
    if (deviceStorage.getItem(ASKED_KEY) || !store.isLooking || !(await alerts.mayOffer())) return;
    deviceStorage.setItem(ASKED_KEY, "yes");
    element.replaceChildren(
      h("span", {}, t("Get notified of new messages?")),
      choice(t("Turn on"), () => alerts.toggle()),
      choice(t("No, thanks")),
    );
  });
  signal.addEventListener("abort", () => deviceStorage.removeItem(ASKED_KEY));
  return element;
}
