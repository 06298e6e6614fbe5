// Opens the page in a browser. Its files come from the bundle that the build
// leaves beside CAUCUSD, and its WebSocket leads to a fake node.

import { readFile } from "node:fs/promises";
import { pathToFileURL } from "node:url";

import { Person } from "./person.mjs";

const FILES = process.env.CAUCUSD
  ? new URL("web/", pathToFileURL(process.env.CAUCUSD))
  : new URL("../../../build/quick/web/", import.meta.url);
const ORIGIN = "http://caucus.test";
const TYPES = { js: "text/javascript", css: "text/css", html: "text/html", svg: "image/svg+xml" };

/** Answers a request with a file of the bundle. `root` is the path of the page. */
async function answerFile(route, root) {
  const { pathname } = new URL(route.request().url());
  const path = pathname === root ? "index.html" : pathname.slice(root.length);
  try {
    await route.fulfill({ body: await readFile(new URL(path, FILES)), contentType: TYPES[path.split(".").pop()] });
  } catch {
    await route.fulfill({ status: 404 });
  }
}

function answerSocket(node, outer) {
  const inner = new node.WebSocket(outer.url());
  inner.onopen = () => {};
  inner.onmessage = ({ data }) => outer.send(data);
  inner.onclose = ({ code }) => outer.close({ code: code === 1006 ? 4002 : code });
  outer.onMessage(text => inner.send(text));
  outer.onClose(() => inner.close());
}

async function connect(node, page, root = "/") {
  await page.route(`${ORIGIN}/**`, route => answerFile(route, root));
  await page.routeWebSocket(/\/ws$/, socket => answerSocket(node, socket));
}

/** Runs in the page: logs the user in at the first visit only. */
function logInOnce(user) {
  if (sessionStorage.getItem("arrived")) return;
  sessionStorage.setItem("arrived", "yes");
  localStorage.setItem("caucus.session", JSON.stringify({ user, token: "good", expires_ms: Date.now() + 1e9 }));
}

/** Opens the page of the user of `node`. `path` is the path under which a proxy
 * serves the page. `before(page)` can prepare the page further. */
export async function arriveAt(node, browser, { hash = "", path = "/", loggedIn = true, before, ...options } = {}) {
  return Person.arrive(browser, `${ORIGIN}${path}${hash}`, node.user, {
    ...options,
    before: async page => {
      await connect(node, page, path);
      if (loggedIn) await page.addInitScript(logInOnce, node.user);
      await before?.(page);
    },
  });
}

/** Opens another tab in the same browser, with the same storage. */
export async function openTab(node, person, hash = "") {
  const page = await person.context.newPage();
  await connect(node, page);
  await page.goto(`${ORIGIN}/${hash}`);
  return page;
}
