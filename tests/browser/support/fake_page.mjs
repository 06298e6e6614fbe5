// Opens the web client in a browser, with its WebSocket routed to a fake node. Static files are
// served from the bundle that the build writes next to CAUCUSD.

import { readFile } from "node:fs/promises";
import { pathToFileURL } from "node:url";

import { User } from "./user.mjs";

const FILES = process.env.CAUCUSD
  ? new URL("web/", pathToFileURL(process.env.CAUCUSD))
  : new URL("../../../build/quick/web/", import.meta.url);
const ORIGIN = "http://caucus.test";
const TYPES = { js: "text/javascript", css: "text/css", html: "text/html", svg: "image/svg+xml" };

/** Serves a file from the web client's build output. `root` is the web client's path prefix. */
async function respondToFile(route, root) {
  const { pathname } = new URL(route.request().url());
  const path = pathname === root ? "index.html" : pathname.slice(root.length);
  try {
    await route.fulfill({ body: await readFile(new URL(path, FILES)), contentType: TYPES[path.split(".").pop()] });
  } catch {
    await route.fulfill({ status: 404 });
  }
}

function respondToSocket(node, outer) {
  const inner = new node.WebSocket(outer.url());
  inner.onopen = () => {};
  inner.onmessage = ({ data }) => outer.send(data);
  inner.onclose = ({ code }) => outer.close({ code: code === 1006 ? 4002 : code });
  outer.onMessage(text => inner.send(text));
  outer.onClose(() => inner.close());
}

async function connect(node, page, root = "/") {
  await page.route(`${ORIGIN}/**`, route => respondToFile(route, root));
  await page.routeWebSocket(/\/ws$/, socket => respondToSocket(node, socket));
}

/** Runs in the browser. Logs the user in, but only on the tab's first page load. */
function logInOnce(user) {
  if (sessionStorage.getItem("arrived")) return;
  sessionStorage.setItem("arrived", "yes");
  localStorage.setItem("caucus.session", JSON.stringify({ user, token: "good", expires_ms: Date.now() + 1e9 }));
}

/** Opens the web client as the fake node's user. `path` is the path prefix of a simulated reverse
 * proxy. `before(page)` runs before the page loads. */
export async function arriveAt(node, browser, { hash = "", path = "/", loggedIn = true, before, ...options } = {}) {
  return User.arrive(browser, `${ORIGIN}${path}${hash}`, node.user, {
    ...options,
    before: async page => {
      await connect(node, page, path);
      if (loggedIn) await page.addInitScript(logInOnce, node.user);
      await before?.(page);
    },
  });
}

/** Opens another tab in the same browser, with the same storage. */
export async function openTab(node, user, hash = "") {
  const page = await user.context.newPage();
  await connect(node, page);
  await page.goto(`${ORIGIN}/${hash}`);
  return page;
}
