// The files above the message box. They upload while the user writes. A message
// that is sent before they are done waits here, and the box is free again.

import { randomId } from "../client/timers.js";
import { textButton } from "../ui/dialog.js";
import { h, icon, iconButton, reconcile } from "../ui/dom.js";
import { Attachment } from "./attachment.js";
import { factsOf, fileNameOf } from "./kinds.js";
import { mayHaveCameraData } from "./prepare.js";

/** The node's limit for one message. */
const FILES_MAX = 10;
/** Of all drafts and waiting messages together. */
const TRAY_FILES_MAX = 100;

function canBeOriginal({ source }) {
  return source instanceof Blob && mayHaveCameraData(source);
}

export class Tray {
  element = h("ul", { class: "tray", "aria-label": "Files to send", hidden: true });
  #store;
  #handlers;
  #conv;
  #draftKey;
  /** The files of each message: [{key, conv, draftKey, attachments, isOriginal,
   * message?}]. A batch has its `message` once the user has sent it. */
  #batches = [];
  #warnBeforeUnload = event => event.preventDefault();
  #dropAll = () => this.#drop(() => true);

  /** `onChange()`: `hasFiles` may have changed. `onReturn(draftKey, text)`: a
   * waiting message will not be sent. `onBlur()`: the focus needs a new place. */
  constructor(store, handlers) {
    this.#store = store;
    this.#handlers = handlers;
    store.client.on("state", ({ state }) => state === "stopped" && this.#dropAll());
    store.client.on("removed", ({ conv }) => this.#drop(batch => batch.conv === conv));
  }

  open(conv, draftKey) {
    this.#conv = conv;
    this.#draftKey = draftKey;
    this.#draw();
  }

  /** Whether the open draft has files. */
  get hasFiles() {
    return this.#draft !== undefined;
  }

  get #draft() {
    return this.#batches.find(batch => batch.draftKey === this.#draftKey && !batch.message);
  }

  /** Adds Files, or the `files` of a message that was not sent. Throws for those
   * beyond a limit. */
  add(sources) {
    if (this.#batches.flatMap(batch => batch.attachments).length >= TRAY_FILES_MAX)
      throw new Error("Too many files are waiting to be sent.");
    if (!this.#draft)
      this.#batches.push({ key: randomId(), conv: this.#conv, draftKey: this.#draftKey,
                           attachments: [], isOriginal: false });
    const { conv, attachments, isOriginal } = this.#draft;
    const room = FILES_MAX - attachments.length;
    for (const source of sources.slice(0, room)) {
      const attachment = new Attachment(
        source, { client: this.#store.client, conv, onChange: () => this.#update() });
      attachments.push(attachment);
      if (!attachment.uploaded)
        attachment.start(isOriginal);
    }
    this.#update();
    if (sources.length > room)
      throw new Error(`A message can have ${FILES_MAX} files.`);
  }

  /** Sends the open draft's files with this text, as soon as the node has all. */
  send(text, replyTo) {
    this.#draft.message = { text, replyTo };
    this.#update();
  }

  #drop(isDropped) {
    for (const batch of this.#batches.filter(isDropped))
      batch.attachments.splice(0).forEach(attachment => attachment.cancel());
    this.#update();
  }

  #update() {
    const isOver = ({ attachments, message }) => attachments.length === 0
      || (message && attachments.every(({ uploaded }) => uploaded));
    const over = this.#batches.filter(isOver);
    this.#batches = this.#batches.filter(batch => !isOver(batch));
    for (const { conv, draftKey, attachments, message } of over)
      if (attachments.length > 0)
        this.#store.send(message.text, message.replyTo,
                         { conv, files: attachments.map(({ uploaded }) => uploaded) });
      else if (message?.text)
        this.#handlers.onReturn(draftKey, message.text);
    // Files do not survive a reload.
    const listen = this.#batches.length > 0 ? addEventListener : removeEventListener;
    listen("beforeunload", this.#warnBeforeUnload);
    listen("pagehide", this.#dropAll);
    this.#draw();
    this.#handlers.onChange();
  }

  #draw() {
    const batches = this.#batches.filter(batch => batch.draftKey === this.#draftKey);
    const focused = this.element.querySelector(":focus");
    this.element.hidden = batches.length === 0;
    reconcile(this.element, batches.flatMap(batch => [
      ...batch.attachments.map(attachment => this.#rowOf(attachment, batch)),
      this.#footOf(batch)]));
    for (const { key, progress } of batches.flatMap(batch => batch.attachments))
      this.element.knownRows.get(key).node.querySelector("progress")
        ?.setAttribute("value", progress);
    if (focused && focused !== document.activeElement)
      this.#handlers.onBlur();
  }

  #restart(batch, attachments) {
    attachments.forEach(attachment => attachment.start(batch.isOriginal));
    this.#update();
  }

  #rowOf(attachment, batch) {
    const { key, source, thumbnail, error, uploaded, isStalled } = attachment;
    const name = fileNameOf(source);
    const remove = () => {
      attachment.cancel();
      batch.attachments = batch.attachments.filter(other => other !== attachment);
      this.#update();
    };
    const build = () => h("li", { class: "attachment" }, thumbnail ?? icon("file"),
      h("span", { class: "file-text" }, h("strong", { title: name }, name),
        error ? h("span", { class: "problem", role: "alert" }, error.message)
          : uploaded ? h("span", {}, factsOf(uploaded))
          : isStalled ? h("span", { role: "status" }, "Waiting for the server…")
          : h("progress", { "aria-label": `Upload of ${name}` })),
      error?.code && textButton("Try again", () => this.#restart(batch, [attachment])),
      iconButton("close", `Remove ${name}`, remove));
    return { key, build, version: [!thumbnail, !uploaded, isStalled, error?.message].join() };
  }

  #footOf(batch) {
    const { key, message, attachments } = batch;
    const hasChoice = attachments.some(canBeOriginal);
    const state = message
      && (attachments.some(({ error }) => error) ? "Not sent" : "Sends after the upload");
    const onChange = ({ target }) => {
      batch.isOriginal = target.checked;
      this.#restart(batch, batch.attachments.filter(canBeOriginal));
    };
    const build = () => h("li", { class: "tray-foot" },
      hasChoice && h("label", { class: "check-row" },
        h("input", { type: "checkbox", ".checked": batch.isOriginal, onChange }),
        "Original, with place and camera data"),
      message && h("div", { class: "tray-message" },
        h("p", { role: "status" }, h("strong", {}, state), message.text && ": ",
          h("bdi", {}, message.text)),
        textButton("Cancel", () => this.#drop(other => other === batch))));
    return { key, build, version: [hasChoice, state].join() };
  }
}
