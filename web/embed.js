// The entry point of the embedded chat. It runs in an iframe, and receives the user's tokens from the host page,
// usually through <caucus-chat> (clients/javascript/element.js).
//
// Options are percent-encoded in the URL hash, as in `#conv=a:1&theme=dark`:
//   conv     show only this conversation. If absent at load time, the inbox is shown
//   lang     the UI language, read only at load time
//   origin   the host page's origin. If set, messages are exchanged only with that origin
//   theme, accent, background, panel, text, font   see ui/theme.js
//
// The `postMessage` protocol:
//   {caucus: "ready"}                           to the host: requests the first token
//   {caucus: "token_needed"}                    to the host: the token is about to expire
//   {caucus: "unread", conv, count}             to the host, whenever either value changes
//   {caucus: "error", code, message}            to the host: for example, the server rejected the token
//   {caucus: "token", token}                    from the host: the requested token, or a switch to another user
//   {caucus: "logout"}                          from the host: the user has logged out
//   {caucus: "input"}                           from the host: the user is active on the host page
//   {caucus: "options", hasFocus, ...options}   from the host: replaces the options

import { operatorRequest } from "./admin/operator_request.js";
import { CaucusClient } from "./caucus.js";
import { followDevice } from "./device.js";
import { BASE } from "./base_url.js";
import { startIfSupported } from "./browser/baseline.js";
import { findStorage, MemoryStorage } from "./browser/storage.js";
import { t } from "./i18n/i18n.js";
import { applyLanguage } from "./i18n/page.js";
import { Store } from "./state/store.js";
import { h } from "./ui/dom.js";
import { convOf, userIn } from "./ui/names.js";
import { applyTheme } from "./ui/theme.js";
import { LONGEST_HOLE, shellView } from "./views/shell.js";
import { Written } from "./state/written.js";

/** Retry interval for token requests. The host page may not be listening yet, or its backend may have failed. */
const ASK_AGAIN_MS = 3000;
const REJECTED_PAUSE_MS = 60_000;
/** How much of the iframe must be in the viewport, in CSS pixels, for its messages to count as seen. */
const VISIBLE_HEIGHT_MIN = 200;

let options = optionsOfAddress();
const IS_ALONE = "conv" in options;
const PAGE_ORIGIN = options.origin ?? "*";

function optionsOfAddress() {
  // Ids may contain "+", which URLSearchParams would decode as a space.
  return Object.fromEntries(new URLSearchParams(location.hash.slice(1).replaceAll("+", "%2B")));
}

/** Marks messages as read only while the iframe is visible. The host page may hide it or scroll it out of view. */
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

/** Returns the storage for drafts and unsent messages. It is persistent only if the token identifies the user. */
function storageOf(user) {
  return (user && findStorage("localStorage")) || new MemoryStorage();
}

/** Requests a token from the host page, and repeats the request until one arrives. */
class Question {
  #timer = null;
  #response = null;
  #resolve = null;

  get isOpen() {
    return this.#response !== null;
  }

  /** Asks the host page for a token, and resolves with that token. */
  ask(question) {
    this.#response ??= new Promise(resolve => {
      const post = () => parent.postMessage({ caucus: question }, PAGE_ORIGIN);
      this.#resolve = resolve;
      this.#timer = setInterval(post, ASK_AGAIN_MS);
      post();
    });
    return this.#response;
  }

  /** Stops asking the host page for a token. If `token` is omitted, the promise from `ask` never resolves. */
  close(token) {
    clearInterval(this.#timer);
    if (token) this.#resolve?.(token);
    this.#response = this.#resolve = null;
  }
}

const question = new Question();
/** The running chat, as {user, token, client, store, written, end()}, or null if no user is logged in. */
let shown = null;

function showText(text) {
  document.getElementById("app").replaceChildren(h("p", { class: "loading" }, text));
}

function setOptions(fresh) {
  const hadFocus = options.hasFocus;
  options = fresh;
  applyTheme(options);
  if (IS_ALONE) shown?.store.open(options.conv ?? ""); // "" shows the "conversation not found" view
  if (options.hasFocus !== hadFocus)
    // Forward the host page's focus state to device.js.
    dispatchEvent(new Event(options.hasFocus ? "focus" : "blur"));
}

/** Handles in-app navigation without changing the URL, which would add entries to the host page's history. */
function followLinks(store, signal) {
  store.on("navigate", hash => {
    if (!IS_ALONE || convOf(hash) === options.conv) store.openHash(hash);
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
  return !IS_ALONE ? store.totalUnread : one ? store.countUnread(one) : 0;
}

/** The last `unread` message posted to the host page. */
let reported = {};

function reportUnread(count) {
  const { conv } = options;
  if (reported.conv === conv && reported.count === count) return;
  reported = { caucus: "unread", conv, count };
  parent.postMessage(reported, PAGE_ORIGIN);
}

/**
 * The error codes reported since the last successful connection. Each is reported once, because a host page may respond
 * to every message with a token, which would make the client reconnect without backoff.
 */
const reportedCodes = new Set();

function reportToHost({ code, message }) {
  parent.postMessage({ caucus: "error", code, message }, PAGE_ORIGIN);
}

function reportMissingConversations(store) {
  const { client } = store;
  let last = null;
  store.on("change", () => {
    if (client.state !== "online" || !client.hasAllConversations) return;
    const missing = store.current ? null : store.openConv;
    if (missing !== null && missing !== last)
      reportToHost({
        code: "conv_not_found",
        message: `Conversation ${missing} does not exist, or ${client.me} is not a member.`,
      });
    last = missing;
  });
}

function makeClient(token, written, signal) {
  const client = new CaucusClient({
    url: `${BASE.replace(/^http/, "ws")}/ws`,
    token,
    outboxStore: written,
    longestHole: LONGEST_HOLE,
    // Ignore the redirect from a node that is shutting down, because other nodes reject this page's origin.
    roams: false,
    renewToken: () => question.ask("token_needed"),
  });
  client.on("ready", () => reportedCodes.clear());
  client.on("error", error => {
    if (!reportedCodes.has(error.code)) reportToHost(error);
    reportedCodes.add(error.code);
  });
  // The server rejected several tokens in a row, so pause before trying again.
  client.on("unauthorized", () => setTimeout(() => signal.aborted || client.connect(), REJECTED_PAUSE_MS));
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
  if (IS_ALONE) reportMissingConversations(store);
  followDevice(store, written, signal);
  followLinks(store, signal);
  store.watchView(app, signal);
  store.open(IS_ALONE ? (options.conv ?? "") : null);
  client.connect();
  return { user, token, client, store, written, end: () => ended.abort() };
}

/**
 * Whether `token` belongs to the current user. A new token that does not identify its user counts as a renewal only if
 * the iframe requested it.
 */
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

/** The parent window is trusted, because the server's `frame-ancestors` policy only lets allowed origins embed it. */
function takeMessage({ source, origin, data }) {
  if (source !== parent || ![origin, "*"].includes(PAGE_ORIGIN)) return;
  if (data?.caucus === "logout") logOut();
  else if (data?.caucus === "options") setOptions(data);
  else if (data?.caucus === "input")
    dispatchEvent(new Event("input")); // for device.js
  else if (data?.caucus === "token" && data.token && typeof data.token === "string") takeToken(data.token);
}

async function start() {
  // Not awaited yet: the host page may send a token while the translations are still loading.
  const ready = applyLanguage(options.lang);
  if (parent !== window) {
    applyTheme(options);
    addEventListener("hashchange", () => setOptions(optionsOfAddress()));
    // Reapply the theme, because the accent colour may be a `light-dark()` value.
    matchMedia("(prefers-color-scheme: dark)").onchange = () => applyTheme(options);
    addEventListener("message", event => ready.then(() => takeMessage(event)));
    question.ask("ready");
  }
  await ready;
  document.title = `${t("Chat")} · Caucus`;
  if (parent === window) showText(t("This page is meant to be embedded in another website."));
}

startIfSupported(start);
