// Records a voice message in a bar above the composer. The recording becomes an attachment of the draft, so the user
// listens to it, sends it or removes it in the attachment tray.

import { VOICE_NAME } from "../files/kinds.js";
import { t } from "../i18n/i18n.js";
import { textButton } from "../ui/dialog.js";
import { h, iconButton } from "../ui/dom.js";
import { chooseFormat, withDuration } from "./formats.js";
// @ts-expect-error: only the bundler resolves style sheets
import "./voice.css";

/** At this length, the recording stops and is kept. */
const LENGTH_MAX_MS = 5 * 60_000;
const TICK_MS = 250;

/** @param {number} ms */
const clockText = ms => `${Math.floor(ms / 60_000)}:${String(Math.floor(ms / 1000) % 60).padStart(2, "0")}`;

/** @param {any} error */
function rejectMicrophone({ name }) {
  /** @type {Record<string, string>} */
  const texts = {
    NotAllowedError: t("The microphone is blocked. Allow it for this site in your browser's settings."),
    NotFoundError: t("No microphone was found."),
  };
  throw new Error(texts[name] ?? t("The microphone is unavailable."));
}

function findFormat() {
  if (!isSecureContext) throw new Error(t("Voice messages need an HTTPS connection."));
  const format =
    navigator.mediaDevices && globalThis.MediaRecorder && chooseFormat(type => MediaRecorder.isTypeSupported(type));
  if (!format) throw new Error(t("This browser cannot record voice messages."));
  return format;
}

class Recording {
  #bar;
  #store;
  #isOpen;
  #time = h("span", { role: "timer", dir: "ltr" });
  #state = h("strong", { role: "status" }, t("Waiting for the microphone…"));
  #stopButton = textButton(t("Stop"), () => this.#ended.abort());
  #ended = new AbortController();
  #isDiscarded = false;
  /** @type {number | undefined} */
  #startedAt;

  /**
   * @param {HTMLElement} bar
   * @param {any} store
   * @param {() => boolean} isOpen
   */
  constructor(bar, store, isOpen) {
    this.#bar = bar;
    this.#store = store;
    this.#isOpen = isOpen;
  }

  get #elapsedMs() {
    return performance.now() - (this.#startedAt ?? performance.now());
  }

  /** Resolves with the recording, or with undefined if there is none to keep. */
  async run() {
    const { extension, ...options } = findFormat();
    const { signal } = this.#ended;
    const ended = new Promise(resolve => signal.addEventListener("abort", () => resolve(null)));
    const request = navigator.mediaDevices.getUserMedia({ audio: true });
    // The user may answer the permission prompt only after the recording has been cancelled.
    Promise.all([request, ended]).then(
      ([stream]) => stream.getTracks().forEach(track => track.stop()),
      () => {},
    );
    this.#show();
    try {
      const stream = await Promise.race([request, ended]).catch(rejectMicrophone);
      const blob = stream && (await this.#capture(new MediaRecorder(stream, options)));
      if (!blob?.size || this.#isDiscarded) return undefined;
      return new File([blob], `${VOICE_NAME}.${extension}`, { type: options.mimeType });
    } finally {
      this.#ended.abort();
      this.#bar.replaceChildren();
    }
  }

  #show() {
    const { signal } = this.#ended;
    const discard = () => {
      this.#isDiscarded = true;
      this.#ended.abort();
    };
    const onKeydown = (/** @type {KeyboardEvent} */ event) => {
      if (event.key !== "Escape") return;
      event.preventDefault(); // otherwise the thread would close
      this.#ended.abort();
    };
    const discardButton = iconButton("trash", t("Discard recording"), discard);
    this.#bar.replaceChildren(
      h("div", { class: "recording", onKeydown }, this.#state, this.#time, discardButton, this.#stopButton),
    );
    this.#stopButton.focus();
    addEventListener("beforeunload", event => event.preventDefault(), { signal });
    const timer = setInterval(() => this.#tick(), TICK_MS);
    const stopFollowing = this.#store.on("change", () => this.#tick());
    signal.addEventListener("abort", () => {
      clearInterval(timer);
      stopFollowing();
    });
  }

  /** The microphone is never on while the bar is out of sight, for example in another conversation or after a logout. */
  #tick() {
    const isShown = this.#isOpen() && this.#bar.offsetParent && getComputedStyle(this.#bar).visibility === "visible";
    if (!isShown || this.#elapsedMs >= LENGTH_MAX_MS) this.#ended.abort();
    else if (this.#startedAt !== undefined)
      this.#time.textContent = `${clockText(this.#elapsedMs)} / ${clockText(LENGTH_MAX_MS)}`;
  }

  /** @param {MediaRecorder} recorder */
  async #capture(recorder) {
    /** @type {Blob[]} */
    const parts = [];
    recorder.addEventListener("dataavailable", ({ data }) => parts.push(data));
    // The recorder also stops by itself, after an error or when the microphone is unplugged.
    const stopped = new Promise(resolve => recorder.addEventListener("stop", resolve));
    this.#ended.signal.addEventListener("abort", () => recorder.state === "inactive" || recorder.stop());
    recorder.start();
    this.#startedAt = performance.now();
    this.#state.textContent = t("Recording");
    this.#state.className = "live";
    this.#tick();
    await stopped;
    return withDuration(new Blob(parts), this.#elapsedMs);
  }
}

/**
 * Records in `bar` until the user stops, or `isOpen()` is false. Rejects with a translated error.
 * @param {HTMLElement} bar
 * @param {any} store
 * @param {() => boolean} isOpen
 */
export const record = (bar, store, isOpen) => new Recording(bar, store, isOpen).run();
