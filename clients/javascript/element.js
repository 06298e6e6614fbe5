// The <caucus-chat> custom element. It loads the server's embed.html in an iframe, and talks to it with the
// `postMessage` protocol described in web/embed.js. See element.d.ts for usage, and decision 0059 for the rationale.

import { httpUrlOf } from "./client/urls.js";
import { warnOnce } from "./client/warnings.js";

/** Each CSS variable `--caucus-NAME` is passed to the iframe as the option NAME. */
const VARIABLES = ["accent", "background", "panel", "text", "font"];
/**
 * The element polls because no event fires when a CSS variable or an ancestor's `lang` changes, or when the window
 * loses focus while an iframe is focused.
 */
const POLL_MS = 250;
/** The element reports an error if the iframe has not started after this time, or `GRACE_MS` after it has loaded. */
const START_TIMEOUT_MS = 15_000;
/** Also the time that the host page has to set `server` and `getToken`. */
const GRACE_MS = 2_000;
/** An iframe that has failed to start is loaded again after a pause, which doubles up to this limit. */
const RELOAD_PAUSE_MAX_MS = 30_000;
/** The element reports an error after this many token requests in a row, 3 s apart, without a result from `getToken`. */
const TOKEN_REQUESTS_MAX = 5;
/** Input on the host page is reported to the iframe at most once per `POLL_MS`, so that the user does not count as idle. */
const INPUTS = ["keydown", "pointerdown", "pointermove", "wheel"];
const STYLE = `
  :host { display: block; height: 600px; overflow: hidden }
  :host([hidden]) { display: none }
  iframe { display: block; width: 100%; height: 100%; border: 0 }`;

function languageOf(element) {
  return element && (element.closest("[lang]")?.lang ?? languageOf(element.getRootNode().host));
}

/** A page that declares no `color-scheme` is light, whatever the device prefers. */
function themeOf({ colorScheme }) {
  return !colorScheme.includes("dark") ? "light" : colorScheme.includes("light") ? "auto" : "dark";
}

/** Extracts the token from the result of `getToken`. Checks the status so that an error page is not used as a token. */
function readToken(response) {
  if (typeof response === "string") return response;
  if (!(response instanceof Response)) throw new TypeError("getToken must return the token, as a string or a Response");
  if (!response.ok) throw new Error(`getToken returned HTTP status ${response.status}`);
  return response.text();
}

/** Names with punctuation, such as `data-id`, belong to the host page or its framework. */
function findUnknownAttributes(element) {
  const known = new Set([...CaucusChatElement.observedAttributes, "class"]);
  for (const name in HTMLElement.prototype) known.add(name.toLowerCase());
  return element.getAttributeNames().filter(name => /^[a-z]+$/.test(name) && !known.has(name));
}

export class CaucusChatElement extends (globalThis.HTMLElement ?? Object) {
  static observedAttributes = ["server", "user", "conv", "lang", "label"];

  getToken = this.getToken; // keeps a value that the host page set before the element was upgraded
  #frame = null;
  /** The serialised settings that can only be changed by recreating the iframe. */
  #frameKey = null;
  /** The options last posted to the iframe, as JSON. Null until the iframe is ready. */
  #sentOptions = null;
  #timer = null;
  #startTimer = null;
  /** How many iframes in a row have failed to start. */
  #failedStarts = 0;
  #failedServer = null;
  #tokenRequests = 0;
  #hadInput = false;
  #noteInput = () => {
    this.#hadInput = true;
  };

  constructor() {
    super();
    const sheet = new CSSStyleSheet(); // the host page's Content Security Policy may forbid <style>
    sheet.replaceSync(STYLE);
    this.attachShadow({ mode: "open" }).adoptedStyleSheets = [sheet];
  }

  connectedCallback() {
    addEventListener("message", this.#takeMessage);
    for (const name of INPUTS) addEventListener(name, this.#noteInput, { capture: true, passive: true });
    this.#timer = setInterval(this.#update, POLL_MS);
    this.#checkStartIn(GRACE_MS);
    for (const name of findUnknownAttributes(this))
      warnOnce(this, `unknown attribute ${name}; known: ${CaucusChatElement.observedAttributes.join(", ")}`);
    queueMicrotask(this.#update);
  }

  disconnectedCallback() {
    removeEventListener("message", this.#takeMessage);
    for (const name of INPUTS) removeEventListener(name, this.#noteInput, { capture: true });
    clearInterval(this.#timer);
    clearTimeout(this.#startTimer);
    this.#removeFrame();
  }

  attributeChangedCallback(name, before, value) {
    if (name === "user" && value !== before) {
      if (value)
        this.#removeFrame(); // hide the previous user's chat without waiting for the new token
      else this.#post({ caucus: "logout" });
      if (before) this.#reportUnread(0);
    }
    queueMicrotask(this.#update); // deferred, so that several attribute changes create only one iframe
  }

  #removeFrame() {
    this.#frame?.remove();
    this.#frame = this.#frameKey = this.#sentOptions = null;
  }

  #readOptions() {
    const style = getComputedStyle(this);
    return Object.fromEntries(
      [
        ["conv", this.getAttribute("conv")],
        ["lang", languageOf(this) || null],
        ["origin", location.origin],
        ["theme", themeOf(style)],
        ...VARIABLES.map(name => [name, style.getPropertyValue(`--caucus-${name}`).trim() || null]),
      ].filter(([, value]) => value !== null),
    );
  }

  #update = () => {
    const server = this.getAttribute("server");
    if (!this.isConnected || !server) return;
    const options = this.#readOptions();
    const label = this.getAttribute("label") ?? "Chat";
    const key = JSON.stringify([server, label, options.lang, "conv" in options]);
    // On logout, keep the existing iframe so that it can delete the user's drafts.
    if (key !== this.#frameKey && (!this.#frame || this.getAttribute("user"))) {
      this.#removeFrame();
      this.#frameKey = key;
      const hash = Object.entries(options)
        .map(([name, value]) => `${name}=${encodeURIComponent(value)}`)
        .join("&");
      this.#frame = this.shadowRoot.appendChild(
        Object.assign(document.createElement("iframe"), {
          title: label,
          allow: "fullscreen; clipboard-write; microphone",
          src: `${httpUrlOf(server)}/embed.html#${hash}`,
          onload: () => this.#checkStartIn(GRACE_MS),
        }),
      );
      this.#checkStartIn(START_TIMEOUT_MS);
    }
    // Pop-ups are often hidden with `visibility` or `opacity`, which the iframe cannot detect from inside.
    const hasFocus = document.hasFocus() && this.checkVisibility({ visibilityProperty: true, opacityProperty: true });
    const message = { caucus: "options", ...options, hasFocus };
    if (this.#sentOptions !== null && this.#sentOptions !== JSON.stringify(message)) {
      this.#sentOptions = JSON.stringify(message);
      this.#post(message);
    }
    if (this.#hadInput) this.#post({ caucus: "input" });
    this.#hadInput = false;
  };

  /** Uses a timeout, because browsers do not report why an iframe failed to load. */
  #checkStartIn(delayMs) {
    clearTimeout(this.#startTimer);
    this.#startTimer = setTimeout(() => {
      const server = this.getAttribute("server");
      if (!server) this.#reportError("cannot_connect", "<caucus-chat> needs the server attribute.");
      else if (this.#sentOptions === null) this.#reloadLater(server);
      else if (this.getAttribute("user") && !this.getToken)
        this.#reportError("no_token", "<caucus-chat> needs the getToken property.");
    }, delayMs);
  }

  #reloadLater(server) {
    const pauseMs = Math.min(POLL_MS * 2 ** ++this.#failedStarts, RELOAD_PAUSE_MAX_MS);
    this.#startTimer = setTimeout(() => this.#removeFrame(), pauseMs); // the next poll creates a new iframe
    if (this.#failedStarts > 1 && server === this.#failedServer) return;
    this.#failedServer = server;
    this.#reportError(
      "cannot_connect",
      `Cannot load the chat from ${server}. Check the URL, and that allow-origin includes ${location.origin}.`,
    );
  }

  get #origin() {
    return new URL(this.#frame.src).origin;
  }

  #post(message) {
    if (this.#sentOptions !== null) this.#frame.contentWindow?.postMessage(message, this.#origin);
  }

  #takeMessage = ({ source, origin, data }) => {
    if (!this.#frame || source !== this.#frame.contentWindow || origin !== this.#origin) return;
    if (data?.caucus === "ready") {
      if (this.#sentOptions === null) this.#checkStartIn(GRACE_MS);
      this.#sentOptions = "";
      this.#failedStarts = 0;
      this.#update();
    }
    if (data?.caucus === "ready" || data?.caucus === "token_needed") this.#sendToken();
    else if (data?.caucus === "unread") this.#reportUnread(data.count);
    else if (data?.caucus === "error") this.#reportError(data.code, data.message);
  };

  /** If this fails, or `getToken` is not set yet, the iframe repeats its token request. */
  async #sendToken() {
    const [frame, user] = [this.#frame, this.getAttribute("user")];
    if (!user) return this.#post({ caucus: "logout" });
    if (!this.getToken) return;
    if (++this.#tokenRequests === TOKEN_REQUESTS_MAX) this.#reportError("no_token", "getToken has not returned.");
    try {
      const token = await readToken(await this.getToken(user));
      if (!token) throw new Error("getToken returned an empty token");
      if (frame === this.#frame && user === this.getAttribute("user")) this.#post({ caucus: "token", token });
    } catch (error) {
      this.#reportError("no_token", `getToken failed: ${error}`);
      throw error; // keeps the stack trace for the host page's error tracking
    } finally {
      this.#tokenRequests = 0;
    }
  }

  /** The event does not bubble, because `window.onerror` would receive it. */
  #reportError(code, message) {
    warnOnce(this, `${message} (${code})`);
    this.dispatchEvent(new CustomEvent("error", { detail: { code, message } }));
  }

  #reportUnread(count) {
    this.dispatchEvent(new CustomEvent("unread", { detail: { count }, bubbles: true }));
  }
}

// `customElements` is undefined during server-side rendering, and a page may load this module twice.
if (globalThis.customElements && !customElements.get("caucus-chat"))
  customElements.define("caucus-chat", CaucusChatElement);
