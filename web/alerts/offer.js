// A banner that offers to turn on notifications. It appears when the user first sends or receives a message, because
// that is when notifications become useful, and stays until the user answers.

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
          deviceStorage.setItem(ASKED_KEY, "yes");
          element.replaceChildren();
          action?.();
        },
      },
      label,
    );
  async function show() {
    if (element.hasChildNodes() || !(await alerts.mayOffer()) || deviceStorage.getItem(ASKED_KEY) === "yes") return;
    deviceStorage.setItem(ASKED_KEY, "unanswered");
    element.replaceChildren(
      h("span", {}, t("Get notified of new messages?")),
      choice(t("Turn on"), () => alerts.toggle()),
      choice(t("No, thanks")),
    );
  }
  store.on("messages", () => store.isLooking && deviceStorage.getItem(ASKED_KEY) !== "yes" && show());
  store.client.on("ready", () => deviceStorage.getItem(ASKED_KEY) === "unanswered" && show());
  signal.addEventListener("abort", () => deviceStorage.removeItem(ASKED_KEY));
  return element;
}
