// <caucus-chat> shows the node's embed.html in a frame, and speaks the messages that
// web/embed.js lists. element.d.ts describes its use, and decision 0120 says why.

/** The frame gets the CSS variable `--caucus-NAME` as its option NAME. */
const VARIABLES = ["accent", "background", "panel", "text", "font"];
/** No event reports a change of a CSS variable or of an ancestor's `lang`. Nor does
 * the page hear that the window loses the focus while one of its frames has it. */
const POLL_MS = 250;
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

/** The text of an error page must not pass for another user's token. */
function readToken(answer) {
  if (typeof answer === "string") return answer;
  if (!(answer instanceof Response)) throw new TypeError("getToken must return the token, as a string or a Response");
  if (!answer.ok) throw new Error(`getToken returned HTTP status ${answer.status}`);
  return answer.text();
}

export class CaucusChatElement extends (globalThis.HTMLElement ?? Object) {
  static observedAttributes = ["server", "user", "conv", "lang", "label"];

  getToken = this.getToken; // a page may set it before this class is defined
  #frame = null;
  /** What a frame cannot change after its start. */
  #frameKey = null;
  /** Null until the frame listens. */
  #sentOptions = null;
  #timer = null;

  constructor() {
    super();
    const sheet = new CSSStyleSheet(); // the page's policy may forbid <style>
    sheet.replaceSync(STYLE);
    this.attachShadow({ mode: "open" }).adoptedStyleSheets = [sheet];
  }

  connectedCallback() {
    addEventListener("message", this.#takeMessage);
    this.#timer = setInterval(this.#update, POLL_MS);
    queueMicrotask(this.#update);
  }

  disconnectedCallback() {
    removeEventListener("message", this.#takeMessage);
    clearInterval(this.#timer);
    this.#removeFrame();
  }

  attributeChangedCallback(name, before, value) {
    if (name === "user" && value !== before) {
      if (value)
        this.#removeFrame(); // the old chat must not wait for the new token
      else this.#post({ caucus: "logout" });
      if (before) this.#reportUnread(0);
    }
    queueMicrotask(this.#update); // attributes that change together make one frame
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
    // At a logout, the frame must stay until it has deleted the drafts.
    if (key !== this.#frameKey && (!this.#frame || this.getAttribute("user"))) {
      this.#removeFrame();
      this.#frameKey = key;
      const hash = Object.entries(options)
        .map(([name, value]) => `${name}=${encodeURIComponent(value)}`)
        .join("&");
      this.#frame = this.shadowRoot.appendChild(
        Object.assign(document.createElement("iframe"), {
          title: label,
          allow: "fullscreen; clipboard-write",
          src: `${server.replace(/\/$/, "")}/embed.html#${hash}`,
        }),
      );
    }
    // A closed pop-up often keeps its place, so the frame cannot see that it is hidden.
    const hasFocus = document.hasFocus() && this.checkVisibility({ visibilityProperty: true, opacityProperty: true });
    const message = { caucus: "options", ...options, hasFocus };
    if (this.#sentOptions !== null && this.#sentOptions !== JSON.stringify(message)) {
      this.#sentOptions = JSON.stringify(message);
      this.#post(message);
    }
  };

  get #origin() {
    return new URL(this.#frame.src).origin;
  }

  #post(message) {
    if (this.#sentOptions !== null) this.#frame.contentWindow?.postMessage(message, this.#origin);
  }

  #takeMessage = ({ source, origin, data }) => {
    if (!this.#frame || source !== this.#frame.contentWindow || origin !== this.#origin) return;
    if (data?.caucus === "ready") {
      this.#sentOptions = "";
      this.#update();
    }
    if (data?.caucus === "ready" || data?.caucus === "token_needed") this.#sendToken();
    else if (data?.caucus === "unread") this.#reportUnread(data.count);
  };

  /** If this fails, or there is no `getToken` yet, the frame asks again. */
  async #sendToken() {
    const [frame, user] = [this.#frame, this.getAttribute("user")];
    if (!user) return this.#post({ caucus: "logout" });
    const token = this.getToken && (await readToken(await this.getToken(user)));
    if (frame === this.#frame && user === this.getAttribute("user")) this.#post({ caucus: "token", token });
  }

  #reportUnread(count) {
    this.dispatchEvent(new CustomEvent("unread", { detail: { count }, bubbles: true }));
  }
}

// A server has no registry, and a page may load this file from two places.
if (globalThis.customElements && !customElements.get("caucus-chat"))
  customElements.define("caucus-chat", CaucusChatElement);
