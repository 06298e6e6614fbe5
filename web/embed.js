// Shows one conversation (`#conv=CONV`) in a frame of another site's
// page, which gives it the user's tokens: docs/guides/embed.md.
// The address may also have `&theme=light|dark|auto` and `&accent=%23rrggbb`.
//
// The messages between the two:
//   {caucus: "ready"}          to the page: the frame needs its first token
//   {caucus: "token_needed"}   to the page: the token is about to expire
//   {caucus: "token", token}   the answer to both. Unasked, it changes the user
//   {caucus: "logout"}         from the page: nobody is logged in any more
//   {caucus: "unread", conv, count}   to the page, whenever either changes

import { CaucusClient } from "./caucus.js";
import { followDevice } from "./device.js";
import { BASE } from "./base_url.js";
import { showCard } from "./people/card.js";
import { Store } from "./state/store.js";
import { h } from "./ui/dom.js";
import { userIn } from "./ui/names.js";
import { applyTheme } from "./ui/theme.js";
import { announcer } from "./views/announcer.js";
import { bannerView } from "./views/banner.js";
import { chatView } from "./views/chat.js";
import { GroupDialog } from "./views/group.js";
import { toastView } from "./views/toast.js";
import { Written } from "./state/written.js";

/** If more entries than this are missing, the client skips them. */
const LONGEST_HOLE = 500;
/** The page may not listen yet, or its back end may have failed: ask again. */
const ASK_AGAIN_MS = 3000;
const REFUSED_PAUSE_MS = 60_000;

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

  watchView(element, signal) {
    const observer = new IntersectionObserver(changes => {
      this.#inView = changes.at(-1).isIntersecting;
      if (this.#inView)
        this.emit("change");
      else
        this.lookAway();
    });
    observer.observe(element);
    signal.addEventListener("abort", () => observer.disconnect());
  }
}

/** Drafts and unsent messages stay in the browser only if it is known whose
 * they are. */
function storageOf(user) {
  try {
    if (user)
      return localStorage;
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
      const post = () => parent.postMessage({ caucus: question }, "*");
      this.#resolve = resolve;
      this.#timer = setInterval(post, ASK_AGAIN_MS);
      post();
    });
    return this.#answer;
  }

  /** Without a token, whoever has asked gets no answer. */
  close(token) {
    clearInterval(this.#timer);
    if (token)
      this.#resolve?.(token);
    this.#answer = this.#resolve = null;
  }
}

const question = new Question();
/** {user, token, client, written, end()}, while somebody is logged in. */
let shown = null;

function showText(text) {
  document.getElementById("app").replaceChildren(
    h("p", { class: "loading" }, text));
}

/** The conversation in the address. "" is none, and shown as missing. */
function convOfAddress() {
  const [, conv] = /[#&]conv=([^&]+)/.exec(location.hash) ?? [];
  try {
    return decodeURIComponent(conv ?? "");
  } catch {
    return "";
  }
}

function applyThemeOfAddress() {
  applyTheme(Object.fromEntries(new URLSearchParams(location.hash.slice(1))));
}

/** What the page around this frame has heard last. */
let reported = {};

function reportUnread(count) {
  const conv = convOfAddress();
  if (reported.conv === conv && reported.count === count)
    return;
  reported = { caucus: "unread", conv, count };
  parent.postMessage(reported, "*");
}

function makeClient(token, written, signal) {
  const client = new CaucusClient({
    url: `${BASE.replace(/^http/, "ws")}/ws`, token, device: "embed",
    outboxStore: written, longestHole: LONGEST_HOLE,
    // The other nodes refuse this page's origin.
    roams: false,
    renewToken: async () => ({ token: await question.ask("token_needed") }),
  });
  // The node has refused several tokens in a row.
  client.on("unauthorized", () => setTimeout(
    () => signal.aborted || client.connect(), REFUSED_PAUSE_MS));
  signal.addEventListener("abort", () => client.close());
  return client;
}

function showConversation(token) {
  const user = userIn(token);
  const written = new Written(user, storageOf(user));
  const ended = new AbortController();
  const { signal } = ended;
  const client = makeClient(token, written, signal);
  const store = new FrameStore(client, { written });
  store.on("person", person => showCard(store, person));
  const group = new GroupDialog(store, { onLeft: () => {} });
  const chat = chatView(store, { written, onMembers: () => group.open() });
  const banner = bannerView(store);
  const shell = h("main", { class: "shell in-chat alone" },
    h("h1", { class: "visually-hidden" }, "Chat"), chat.element);
  store.on("change", () => {
    if (signal.aborted)
      return;
    shell.classList.toggle("offline", store.connection.state !== "online");
    banner.draw();
    chat.draw();
    const one = client.conversations.get(convOfAddress());
    reportUnread(one ? one.unread + store.unreadRepliesOf(one).length : 0);
  });
  followDevice(store, client, written, signal);
  addEventListener("hashchange", () => store.open(convOfAddress()),
                   { signal });
  written.follow({
    onGone: cid => client.outbox.get(cid) && client.discard(cid),
    onDraft: conv => chat.redrawDraft(conv) }, signal);
  document.getElementById("app").replaceChildren(
    banner.element, shell, toastView(store), announcer(store));
  store.watchView(shell, signal);
  store.open(convOfAddress());
  client.connect();
  return { user, token, client, written, end: () => ended.abort() };
}

/** Whether the token is for the user who is shown. If tokens do not say whose
 * they are, only one that the frame has asked for counts as a renewal. */
function isRenewal(token) {
  return shown !== null && userIn(token) === shown.user
    && (shown.user !== "" || question.isOpen || token === shown.token);
}

function takeToken(token) {
  if (!isRenewal(token)) {
    question.close(); // the old client must not get this token
    shown?.end();
    shown = showConversation(token);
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
  showText("You are logged out.");
}

/** The node lets browsers show this page only in pages of allowed origins, so
 * whatever the parent sends comes from one of them. */
function takeMessage({ source, data }) {
  if (source !== parent)
    return;
  if (data?.caucus === "logout")
    logOut();
  else if (data?.caucus === "token" && data.token && typeof data.token === "string")
    takeToken(data.token);
}

if (parent === window) {
  showText("This page shows a conversation inside another page.");
} else {
  applyThemeOfAddress();
  addEventListener("hashchange", applyThemeOfAddress);
  addEventListener("message", takeMessage);
  question.ask("ready");
}
