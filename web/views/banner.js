// The bar that says that there is no connection, and what happens
// next.

import { t } from "../i18n/i18n.js";
import { h } from "../ui/dom.js";

/** Returns {element, draw}. */
export function bannerView(store) {
  const text = h("span");
  const now = h("button", { type: "button", onClick: () => {
    if (store.connection.state === "stopped")
      location.reload();
    else
      store.client.wake();
  } });
  const element = h("div", { class: "banner", role: "status" },
                    h("span", { class: "spinner" }), text, now);
  let retryAt = 0;
  let drawn = null;
  let timer = null;

  function countDown() {
    const seconds = Math.ceil((retryAt - performance.now()) / 1000);
    const cause = navigator.onLine ? t("No connection.") : t("You are offline.");
    text.textContent = `${cause} ${
      seconds > 1 ? t("Next try in {seconds} s.", { seconds }) : t("Trying again…")}`;
  }

  function draw() {
    if (store.connection === drawn)
      return;
    drawn = store.connection;
    const { state, retryMs } = drawn;
    clearInterval(timer);
    element.dataset.state = state;
    element.classList.toggle("shown", state !== "online");
    now.hidden = state === "connecting" || state === "online";
    now.textContent = state === "stopped" ? t("Reload") : t("Try now");
    if (state === "connecting")
      text.textContent = t("Connecting…");
    else if (state === "stopped")
      text.textContent = t("The server has closed the connection.");
    if (state !== "waiting")
      return;
    retryAt = performance.now() + retryMs;
    countDown();
    timer = setInterval(countDown, 500);
  }
  return { element, draw };
}
