// The connection banner, shown while disconnected, with a countdown to the next attempt.

import { BASE } from "../base_url.js";
import { t } from "../i18n/i18n.js";
import { h } from "../ui/dom.js";

const PROBE_TIMEOUT_MS = 5_000;
/**
 * The banner suggests a reverse proxy problem after this many WebSocket failures while HTTP works. A single failure may
 * only mean that the server has just restarted.
 */
const FAILURES_UNTIL_PROXY_HINT = 2;

function isServerReady() {
  return fetch(`${BASE}/readyz`, { cache: "no-store", signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) }).then(
    response => response.ok,
    () => false,
  );
}

/** Tests only the WebSocket handshake, so that a failed authentication (`hello`) is not blamed on a reverse proxy. */
function canOpenSocket() {
  const socket = new WebSocket(`${BASE.replace(/^http/, "ws")}/ws`);
  return new Promise(resolve => {
    socket.onopen = () => resolve(true);
    socket.onclose = () => resolve(false);
  }).finally(() => socket.close());
}

/** Builds the connection banner. Returns {element, draw}. */
export function bannerView(store) {
  const text = h("span");
  const now = h("button", {
    type: "button",
    onClick: () => {
      if (store.connection.state === "stopped") location.reload();
      else store.client.wake();
    },
  });
  const element = h("div", { class: "banner", role: "status" }, h("span", { class: "spinner" }), text, now);
  let retryAt = 0;
  let drawn = null;
  let timer = null;
  let hasConnected = false;
  let failuresWhileReady = 0;

  function showText(usual) {
    const blamesProxy = !hasConnected && failuresWhileReady >= FAILURES_UNTIL_PROXY_HINT;
    element.classList.toggle("long", blamesProxy);
    text.textContent = !blamesProxy
      ? usual
      : t(
          "The server responds, but WebSocket connections fail. A reverse proxy must forward the " +
            "Host, Upgrade and Connection headers.",
        );
  }

  /**
   * Counts the consecutive attempts in which HTTP works but WebSockets do not, which suggests a reverse proxy problem.
   * Browsers do not expose why a WebSocket handshake failed.
   */
  async function countFailure() {
    failuresWhileReady = (await isServerReady()) && !(await canOpenSocket()) ? failuresWhileReady + 1 : 0;
  }

  function countDown() {
    const seconds = Math.ceil((retryAt - performance.now()) / 1000);
    const cause = navigator.onLine ? t("No connection.") : t("You are offline.");
    showText(`${cause} ${seconds > 1 ? t("Retrying in {seconds} s.", { seconds }) : t("Trying again…")}`);
  }

  function draw() {
    if (store.connection === drawn) return;
    drawn = store.connection;
    const { state, retryMs } = drawn;
    hasConnected ||= state === "online";
    clearInterval(timer);
    element.dataset.state = state;
    element.classList.toggle("shown", state !== "online");
    now.hidden = state === "connecting" || state === "online";
    now.textContent = state === "stopped" ? t("Reload") : t("Retry now");
    if (state === "connecting") showText(t("Connecting…"));
    else if (state === "stopped") text.textContent = t("The server has closed the connection.");
    if (state !== "waiting") return;
    if (!hasConnected) countFailure();
    retryAt = performance.now() + retryMs;
    countDown();
    timer = setInterval(countDown, 500);
  }
  return { element, draw };
}
