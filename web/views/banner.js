// The bar that says that there is no connection, and what happens
// next.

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
    const cause = navigator.onLine ? "No connection." : "You are offline.";
    text.textContent = seconds > 1 ? `${cause} Next try in ${seconds} s.`
      : `${cause} Trying again…`;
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
    now.textContent = state === "stopped" ? "Reload" : "Try now";
    if (state === "connecting")
      text.textContent = "Connecting…";
    else if (state === "stopped")
      text.textContent = "The server has closed the connection.";
    if (state !== "waiting")
      return;
    retryAt = performance.now() + retryMs;
    countDown();
    timer = setInterval(countDown, 500);
  }
  return { element, draw };
}
