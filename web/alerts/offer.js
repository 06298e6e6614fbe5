// The bar that offers notifications, once for each login. It comes with the first message
// that the person writes or gets, because then an answer is worth waiting for.

import { keyOf } from "../base_url.js";
import { t } from "../i18n/i18n.js";
import { h } from "../ui/dom.js";

const ASKED_KEY = keyOf("notifications-offered");

/** `signal` aborts when the login ends, and its pushes with it. */
export function notificationOffer(store, alerts, signal) {
  const element = h("div", { class: "offer", role: "status" });
  const answer = (label, action) =>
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
    if (localStorage.getItem(ASKED_KEY) || !store.isLooking || !(await alerts.mayOffer())) return;
    localStorage.setItem(ASKED_KEY, "yes");
    element.replaceChildren(
      h("span", {}, t("Get notified of new messages?")),
      answer(t("Turn on"), () => alerts.toggle()),
      answer(t("No, thanks")),
    );
  });
  signal.addEventListener("abort", () => localStorage.removeItem(ASKED_KEY));
  return element;
}
