// Shows one conversation (`#conv=CONV`) in a frame of another site's
// page, which gives it the user's tokens: docs/guides/embed.md.
//
// The messages between the two:
//   {caucus: "ready"}          to the page: the frame needs its first token
//   {caucus: "token_needed"}   to the page: the token is about to expire
//   {caucus: "token", token}   the answer to both

import { CaucusClient } from "./caucus.js";
import { follow_device } from "./device.js";
import { BASE } from "./place.js";
import { Store } from "./store.js";
import { h } from "./ui/dom.js";
import { user_in } from "./ui/names.js";
import { announcer } from "./views/announcer.js";
import { banner_view } from "./views/banner.js";
import { chat_view } from "./views/chat.js";
import { GroupDialog } from "./views/group.js";
import { toast_view } from "./views/toast.js";
import { Written } from "./written.js";

/** If more entries than this are missing, the client skips them. */
const LONGEST_HOLE = 500;
/** The page may not listen yet, or its back end may have failed: ask again. */
const ASK_AGAIN_MS = 3000;
const LONGEST_PAUSE_MS = 60_000;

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
  #in_view = false;

  mark_seen() {
    if (this.#in_view)
      super.mark_seen();
  }

  watch_view(element) {
    new IntersectionObserver(changes => {
      this.#in_view = changes.at(-1).isIntersecting;
      if (this.#in_view)
        this.emit("change");
      else
        this.look_away();
    }).observe(element);
  }
}

/** Drafts and unsent messages stay in the browser only if it is known whose
 * they are. */
function storage_of(user) {
  try {
    if (user)
      return localStorage;
  } catch {
    // The browser blocks it.
  }
  return new MemoryStorage();
}

/** Asks the page around this frame for a token until it sends one. The node
 * lets browsers show this page only in pages of allowed origins, so whatever
 * the parent sends comes from one of them. */
function ask_parent(question) {
  const ask = () => parent.postMessage({ caucus: question }, "*");
  const timer = setInterval(ask, ASK_AGAIN_MS);
  ask();
  return new Promise(resolve => {
    addEventListener("message", function listen({ source, data }) {
      if (source !== parent || data?.caucus !== "token"
          || typeof data.token !== "string")
        return;
      clearInterval(timer);
      removeEventListener("message", listen);
      resolve(data.token);
    });
  });
}

/** The conversation in the address. "" is none, and shown as missing. */
function conv_of_address() {
  const [, conv] = /[#&]conv=([^&]+)/.exec(location.hash) ?? [];
  try {
    return decodeURIComponent(conv ?? "");
  } catch {
    return "";
  }
}

function make_client(token, user, written) {
  const next_token = async () => {
    const next = await ask_parent("token_needed");
    if (user_in(next) === user)
      return next;
    location.reload(); // another user has logged in at the page
    return new Promise(() => {}); // this client must not get the token
  };
  const client = new CaucusClient({
    url: `${BASE.replace(/^http/, "ws")}/ws`, token, device: "embed",
    outbox_store: written, longest_hole: LONGEST_HOLE,
    // The other nodes refuse this page's origin.
    roams: false,
    renew_token: async () => ({ token: await next_token() }),
  });
  let pause_ms = 0;
  client.on("ready", () => { pause_ms = 0; });
  client.on("unauthorized", async () => {
    await new Promise(resolve => setTimeout(resolve, pause_ms));
    pause_ms = Math.min(pause_ms + ASK_AGAIN_MS, LONGEST_PAUSE_MS);
    client.set_token(await next_token());
    client.connect();
  });
  return client;
}

function show_conversation(token) {
  const user = user_in(token);
  const written = new Written(user, storage_of(user));
  const client = make_client(token, user, written);
  const store = new FrameStore(client);
  const { signal } = new AbortController(); // the page never logs out
  const group = new GroupDialog(store, { on_left: () => {} });
  const chat = chat_view(store, { written, on_members: () => group.open() });
  const banner = banner_view(store);
  const shell = h("div", { class: "shell in-chat alone" }, chat.element);
  store.on("change", () => {
    shell.classList.toggle("offline", store.connection.state !== "online");
    banner.draw();
    chat.draw();
  });
  follow_device(store, client, written, signal);
  addEventListener("hashchange", () => store.open(conv_of_address()));
  written.follow({
    on_gone: cid => client.outbox.get(cid) && client.discard(cid),
    on_draft: conv => chat.redraw_draft(conv) }, signal);
  document.getElementById("app").replaceChildren(
    banner.element, shell, group.element, toast_view(store), announcer(store));
  store.watch_view(shell);
  store.open(conv_of_address());
  client.connect();
}

if (parent === window)
  document.querySelector(".loading").textContent
    = "This page shows a conversation inside another page.";
else
  ask_parent("ready").then(show_conversation);
