// Shows the chat in a frame of another site's page, which gives it the user's tokens.
// That page usually has <caucus-chat> do so: clients/javascript/element.js.
//
// The address has the options, percent-encoded, as in `#conv=a:1&theme=dark`:
//   conv     the one conversation to show. Without it at the start: the inbox
//   lang     the language, which counts only at the start
//   origin   that of the page. The frame then talks to no other
//   theme, accent, background, panel, text, font   see ui/theme.js
//
// The messages between the two:
//   {caucus: "ready"}          to the page: the frame needs its first token
//   {caucus: "token_needed"}   to the page: the token is about to expire
//   {caucus: "token", token}   the answer to both. Unasked, it changes the user
//   {caucus: "logout"}         from the page: nobody is logged in any more
//   {caucus: "options", hasFocus, ...options}   from the page: replaces the options
//   {caucus: "unread", conv, count}   to the page, whenever either changes

import { operatorRequest } from "./admin/operator_request.js";
import { CaucusClient } from "./caucus.js";
import { followDevice } from "./device.js";
import { BASE } from "./base_url.js";
import { t } from "./i18n/i18n.js";
import { applyLanguage } from "./i18n/page.js";
import { Store } from "./state/store.js";
import { h } from "./ui/dom.js";
import { convOf, seqOf, userIn } from "./ui/names.js";
import { applyTheme } from "./ui/theme.js";
import { LONGEST_HOLE, shellView } from "./views/shell.js";
import { Written } from "./state/written.js";

/** The page may not listen yet, or its back end may have failed: ask again. */
const ASK_AGAIN_MS = 3000;
const REFUSED_PAUSE_MS = 60_000;
/** In CSS pixels. An edge of the frame on the screen shows no message. */
const VISIBLE_HEIGHT_MIN = 200;

let options = optionsOfAddress();
const IS_ALONE = "conv" in options;
const PAGE_ORIGIN = options.origin ?? "*";

function optionsOfAddress() {
  // an id may have a "+"
  return Object.fromEntries(new URLSearchParams(location.hash.slice(1).replaceAll("+", "%2B")));
}

/** Takes the place of `localStorage` where the browser allows none in frames.
 * Lasts as long as the page. */
class MemoryStorage {
  #items = new Map();

  get length() {
    return this.#items.size;
  }

  key(i) {
    return [...this.#items.keys()][i] ?? null;
  }

  getItem(key) {
    return this.#items.get(key) ?? null;
  }

  setItem(key, value) {
    this.#items.set(key, value);
  }

  removeItem(key) {
    this.#items.delete(key);
  }
}

/** Messages count as read only while the user can see the frame: the page
 * around it may have scrolled away, or hide it until somebody wants to chat. */
class FrameStore extends Store {
  #inView = false;

  get isLooking() {
    return this.#inView && super.isLooking;
  }

  get hasFocus() {
    return options.hasFocus ?? super.hasFocus;
  }

  watchView(element, signal) {
    const observer = new IntersectionObserver(
      changes => {
        const { intersectionRect: seen, boundingClientRect: whole } = changes.at(-1);
        this.#inView = seen.height > Math.min(VISIBLE_HEIGHT_MIN, whole.height / 2);
        if (!this.#inView) this.lookAway();
        this.emit("change");
      },
      { threshold: Array.from({ length: 11 }, (_, i) => i / 10) },
    );
    observer.observe(element);
    signal.addEventListener("abort", () => observer.disconnect());
  }
}

/** Drafts and unsent messages stay in the browser only if it is known whose
 * they are. */
function storageOf(user) {
  try {
    if (user) return localStorage;
  } catch {
    // The browser blocks it.
  }
  return new MemoryStorage();
}

/** Asks the page around this frame for a token, again and again. */
class Question {
  #timer = null;
  #answer = null;
  #resolve = null;

  get isOpen() {
    return this.#answer !== null;
  }

  /** Resolves with the token. */
  ask(question) {
    this.#answer ??= new Promise(resolve => {
      const post = () => parent.postMessage({ caucus: question }, PAGE_ORIGIN);
      this.#resolve = resolve;
      this.#timer = setInterval(post, ASK_AGAIN_MS);
      post();
    });
    return this.#answer;
  }

  /** Without a token, whoever has asked gets no answer. */
  close(token) {
    clearInterval(this.#timer);
    if (token) this.#resolve?.(token);
    this.#answer = this.#resolve = null;
  }
}

const question = new Question();
/** {user, token, client, store, written, end()}, while somebody is logged in. */
let shown = null;

function showText(text) {
  document.getElementById("app").replaceChildren(h("p", { class: "loading" }, text));
}

function setOptions(fresh) {
  const hadFocus = options.hasFocus;
  options = fresh;
  applyTheme(options);
  if (IS_ALONE) shown?.store.open(options.conv ?? ""); // "" is shown as missing
  if (options.hasFocus !== hadFocus)
    // for device.js
    dispatchEvent(new Event(options.hasFocus ? "focus" : "blur"));
}

/** Opens what the views ask for. The address stays, because a change would add to the
 * history of the page around the frame. */
function followLinks(store, signal) {
  store.on("navigate", hash => {
    if (!IS_ALONE || convOf(hash) === options.conv) store.open(convOf(hash), seqOf(hash));
  });
  addEventListener(
    "click",
    event => {
      const hash = event.target.closest("a[href^='#/']")?.hash;
      if (!hash || event.defaultPrevented) return;
      event.preventDefault();
      store.emit("navigate", hash);
    },
    { signal },
  );
}

function countUnread(store) {
  const one = store.current;
  return !IS_ALONE ? store.totalUnread : one ? one.unread + store.unreadRepliesOf(one).length : 0;
}

/** What the page around this frame has heard last. */
let reported = {};

function reportUnread(count) {
  const { conv } = options;
  if (reported.conv === conv && reported.count === count) return;
  reported = { caucus: "unread", conv, count };
  parent.postMessage(reported, PAGE_ORIGIN);
}

function makeClient(token, written, signal) {
  const client = new CaucusClient({
    url: `${BASE.replace(/^http/, "ws")}/ws`,
    token,
    device: "embed",
    outboxStore: written,
    longestHole: LONGEST_HOLE,
    // The other nodes refuse this page's origin.
    roams: false,
    renewToken: async () => ({ token: await question.ask("token_needed") }),
  });
  // The node has refused several tokens in a row.
  client.on("unauthorized", () => setTimeout(() => signal.aborted || client.connect(), REFUSED_PAUSE_MS));
  signal.addEventListener("abort", () => client.close());
  return client;
}

function showChat(token) {
  const user = userIn(token);
  const written = new Written(user, storageOf(user));
  const ended = new AbortController();
  const { signal } = ended;
  const client = makeClient(token, written, signal);
  const store = new FrameStore(client, { written });
  const app = document.getElementById("app");
  app.replaceChildren(
    ...shellView(store, {
      title: t("Chat"),
      written,
      signal,
      isAlone: IS_ALONE,
      operate: (...request) => operatorRequest(shown.token, ...request),
    }),
  );
  store.on("change", () => signal.aborted || reportUnread(countUnread(store)));
  followDevice(store, client, written, signal);
  followLinks(store, signal);
  store.watchView(app, signal);
  store.open(IS_ALONE ? (options.conv ?? "") : null);
  client.connect();
  return { user, token, client, store, written, end: () => ended.abort() };
}

/** Whether the token is for the user who is shown. If tokens do not say whose
 * they are, only one that the frame has asked for counts as a renewal. */
function isRenewal(token) {
  return (
    shown !== null && userIn(token) === shown.user && (shown.user !== "" || question.isOpen || token === shown.token)
  );
}

function takeToken(token) {
  if (!isRenewal(token)) {
    question.close(); // the old client must not get this token
    shown?.end();
    shown = showChat(token);
    return;
  }
  shown.token = token;
  shown.client.setToken(token);
  question.close(token);
  shown.client.connect();
}

function logOut() {
  question.close();
  shown?.end();
  shown?.written.forget();
  shown = null;
  reportUnread(0);
  showText(t("You are logged out."));
}

/** The node lets browsers show this page only in pages of allowed origins, so
 * whatever the parent sends comes from one of them. */
function takeMessage({ source, origin, data }) {
  if (source !== parent || ![origin, "*"].includes(PAGE_ORIGIN)) return;
  if (data?.caucus === "logout") logOut();
  else if (data?.caucus === "options") setOptions(data);
  else if (data?.caucus === "token" && data.token && typeof data.token === "string") takeToken(data.token);
}

async function start() {
  // The page around the frame may send a token unasked, while the catalogue loads.
  const ready = applyLanguage(options.lang);
  if (parent !== window) {
    applyTheme(options);
    addEventListener("hashchange", () => setOptions(optionsOfAddress()));
    // The accent may be a `light-dark()`.
    matchMedia("(prefers-color-scheme: dark)").onchange = () => applyTheme(options);
    addEventListener("message", event => ready.then(() => takeMessage(event)));
    question.ask("ready");
  }
  await ready;
  document.title = `${t("Chat")} · Caucus`;
  if (parent === window) showText(t("This page is meant to be embedded in another website."));
}

start();
