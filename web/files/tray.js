// The attachment tray above the composer. Files upload while the user types. A message sent before its uploads finish
// waits in the tray, which frees the composer. waiting_files.js persists such messages across reloads.

import { randomId, realTimers } from "../client/timers.js";
import { errorText } from "../i18n/errors.js";
import { t, tn } from "../i18n/i18n.js";
import { textButton } from "../ui/dialog.js";
import { h, icon, iconButton, reconcile } from "../ui/dom.js";
import { Attachment } from "./attachment.js";
import { factsOf, fileNameOf, isRecording } from "./kinds.js";
import { mayHaveCameraData } from "./prepare.js";

/** The server's limit on attachments per message. */
const FILES_MAX = 10;
/** Maximum number of attachments across all drafts and all messages that are waiting for their uploads. */
const TRAY_FILES_MAX = 100;

const tooManyFilesText = () =>
  tn("You can attach up to {count} file.", "You can attach up to {count} files.", FILES_MAX);

function canBeOriginal({ source }) {
  return source instanceof Blob && mayHaveCameraData(source);
}

function listenIf(isWanted, name, handler) {
  (isWanted ? addEventListener : removeEventListener)(name, handler);
}

export class Tray {
  element = h("ul", { class: "tray", "aria-label": t("Files to send"), hidden: true });
  #store;
  #composerId;
  #handlers;
  #conv;
  #draftKey;
  /**
   * One batch of attachments per message: [{key, conv, draftKey, attachments, isOriginal, message?, at?, isKept?,
   * hasFailed?}]. `message` and `at` are set once the user has pressed Send.
   */
  #batches = [];
  /** Maps each recording's attachment to its player, which keeps playing when its row is rebuilt. */
  #players = new Map();
  #warnBeforeUnload = event => event.preventDefault();
  /** Cancels all uploads. Any tab can later resume the messages saved in browser storage (see `#adopt`). */
  #stop = () => {
    for (const { attachments } of this.#batches.filter(({ isKept }) => isKept))
      attachments
        .filter(({ source }) => source instanceof Blob) // keeps uploads that have no local file to resend
        .forEach(attachment => attachment.cancel());
    this.#batches = this.#batches.filter(({ isKept }) => !isKept);
    this.#drop(() => true);
    this.#store.waitingFiles.releaseAll();
  };

  /**
   * `onChange()` is called when `hasFiles` may have changed. `onReturn(draftKey, text)` returns the text of a cancelled
   * message to the composer. `onBlur()` is called when the focused element was removed. `onTakeBack(entry)` moves a
   * waiting message, without its files, back into the composer.
   */
  constructor(store, composerId, handlers) {
    this.#store = store;
    this.#composerId = composerId;
    this.#handlers = handlers;
    store.client.on("state", ({ state }) => (state === "stopped" ? this.#stop() : this.#draw()));
    store.client.on("removed", ({ conv }) => this.#drop(batch => batch.conv === conv));
    store.on("unopened", conv => this.#drop(batch => batch.conv === conv));
    store.client.on("ready", () => this.#adopt());
    this.#adopt();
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
    return this.#findDraft(this.#draftKey);
  }

  #findDraft(draftKey) {
    return this.#batches.find(batch => batch.draftKey === draftKey && !batch.message);
  }

  /** Throws if a draft cannot take another file. */
  checkRoom(draftKey) {
    if (this.#batches.flatMap(batch => batch.attachments).length >= TRAY_FILES_MAX)
      throw new Error(t("Too many files are waiting to be sent."));
    if (this.#findDraft(draftKey)?.attachments.length >= FILES_MAX) throw new Error(tooManyFilesText());
  }

  /**
   * Attaches File objects, or the `files` entries of an unsent message, by default to the open draft. Throws if a limit
   * is exceeded.
   */
  add(sources, conv = this.#conv, draftKey = this.#draftKey) {
    this.checkRoom(draftKey);
    if (!this.#findDraft(draftKey))
      this.#batches.push({ key: randomId(), conv, draftKey, attachments: [], isOriginal: false });
    const draft = this.#findDraft(draftKey);
    const room = FILES_MAX - draft.attachments.length;
    this.#attach(draft, sources.slice(0, room));
    if (sources.length > room) throw new Error(tooManyFilesText());
  }

  #attach({ conv, attachments, isOriginal }, sources) {
    for (const source of sources) {
      const attachment = new Attachment(source, { client: this.#store.client, conv, onChange: () => this.#update() });
      attachments.push(attachment);
      if (!attachment.uploaded) attachment.start(isOriginal);
    }
    this.#update();
  }

  /**
   * Sends the open draft's attachments with this text, as soon as all uploads have finished. `writtenAt` is as in
   * `Store.send`.
   */
  send(text, replyTo, { writtenAt, ...options }) {
    const batch = Object.assign(this.#draft, {
      message: { text, replyTo, ...options },
      at: writtenAt ?? realTimers.now(),
    });
    this.keepOrder();
    this.#onEdit(batch);
  }

  /**
   * Call this before sending a message. Offline, it makes that message wait for the earlier ones in this tray. Online, a
   * long upload must not hold up the conversation.
   */
  keepOrder() {
    if (this.#store.client.state === "online") return;
    for (const { conv, key, at, message, hasFailed } of this.#batches)
      if (message && !hasFailed && conv === this.#conv) this.#store.unsent.reserve(conv, key, at);
  }

  /** Re-renders after the user has changed a message's attachments, and persists them if it is waiting to be sent. */
  async #onEdit(batch) {
    this.#update();
    if (!batch.message || !this.#batches.includes(batch)) return;
    const { attachments, hasFailed, ...fields } = batch;
    batch.isKept = await this.#store.waitingFiles.keep({
      ...fields,
      // IndexedDB cannot store the promise of a link preview that is still loading.
      message: batch.message.link_preview?.then ? { ...batch.message, link_preview: undefined } : batch.message,
      composerId: this.#composerId,
      sources: attachments.map(({ source }) => source),
    });
    this.#update();
  }

  #adopt() {
    const isWanted = ({ composerId }) => composerId === this.#composerId;
    this.#store.waitingFiles.adopt(isWanted, ({ sources, ...fields }) => {
      this.#batches.push({ ...fields, attachments: [], isKept: true });
      this.#attach(this.#batches.at(-1), sources);
    });
  }

  #drop(isDropped) {
    for (const batch of this.#batches.filter(isDropped))
      batch.attachments.splice(0).forEach(attachment => attachment.cancel());
    this.#update();
  }

  /** Turns a waiting message into the draft again. Its uploads continue. */
  #takeBack(batch) {
    const { conv, draftKey, isOriginal, attachments, message, at } = batch;
    if (attachments.length + (this.#draft?.attachments.length ?? 0) > FILES_MAX)
      return this.#store.emit("problem", { text: tooManyFilesText() });
    if (!this.#draft) this.#batches.push({ key: randomId(), conv, draftKey, attachments: [], isOriginal });
    this.#draft.attachments.push(...attachments.splice(0));
    this.#discard(batch);
    this.#handlers.onTakeBack({ ...message, body: { text: message.text }, reply_to: message.replyTo, files: [], at });
  }

  #discard(batch) {
    batch.message = undefined; // otherwise its text would return to the composer
    this.#drop(other => other === batch);
  }

  #update() {
    const isOver = ({ attachments, message }) =>
      attachments.length === 0 || (message && attachments.every(({ uploaded }) => uploaded));
    const over = this.#batches.filter(isOver);
    this.#batches = this.#batches.filter(batch => !isOver(batch));
    for (const { key, conv, draftKey, attachments, message } of over)
      if (attachments.length === 0) {
        this.#store.unsent.release(conv, key);
        if (message?.text) this.#handlers.onReturn(draftKey, message.text);
      } else
        this.#store.send(message.text, message.replyTo, {
          conv,
          cid: key,
          thread_only: message.thread_only,
          in_thread: message.in_thread,
          link_preview: message.link_preview,
          files: attachments.map(({ uploaded }) => uploaded),
        });
    over.forEach(({ key }) => this.#store.waitingFiles.remove(key));
    listenIf(
      this.#batches.some(({ isKept }) => !isKept),
      "beforeunload",
      this.#warnBeforeUnload,
    );
    listenIf(this.#batches.length > 0, "pagehide", this.#stop);
    this.#draw();
    for (const [attachment, { src }] of this.#players)
      if (!this.#batches.some(({ attachments }) => attachments.includes(attachment))) {
        URL.revokeObjectURL(src);
        this.#players.delete(attachment);
      }
    this.#batches.forEach(batch => this.#reportFailure(batch));
    this.#handlers.onChange();
  }

  /** Shows a toast for a failed upload whose draft is not open. The open draft shows its errors inline. */
  #reportFailure(batch) {
    const { conv, draftKey, message, attachments, hasFailed } = batch;
    const error = message && attachments.find(attachment => attachment.error)?.error;
    batch.hasFailed = Boolean(error);
    const store = this.#store;
    if (error && !hasFailed) store.unsent.release(conv, batch.key); // a failed message blocks no later one
    const one = store.client.conversations.get(conv);
    if (error && !hasFailed && one && (draftKey !== this.#draftKey || conv !== store.openConv))
      store.emit("problem", {
        text: t("Your files for “{title}” were not sent. {reason}", {
          title: store.titleOf(one),
          reason: errorText(error),
        }),
      });
  }

  #draw() {
    const batches = this.#batches.filter(batch => batch.draftKey === this.#draftKey);
    const focused = this.element.querySelector(":focus");
    this.element.hidden = batches.length === 0;
    reconcile(
      this.element,
      batches.flatMap(batch => [
        ...batch.attachments.map(attachment => this.#rowOf(attachment, batch)),
        this.#footOf(batch),
      ]),
    );
    for (const { key, progress } of batches.flatMap(batch => batch.attachments))
      this.element.knownRows.get(key).node.querySelector("progress")?.setAttribute("value", progress);
    if (focused && focused !== document.activeElement) this.#handlers.onBlur();
  }

  #restart(batch, attachments) {
    attachments.forEach(attachment => attachment.start(batch.isOriginal));
    this.#onEdit(batch);
  }

  #playerOf(attachment) {
    const { source } = attachment;
    if (source instanceof Blob && isRecording(source) && !this.#players.has(attachment))
      this.#players.set(
        attachment,
        h("audio", { controls: true, src: URL.createObjectURL(source), "aria-label": fileNameOf(source) }),
      );
    return this.#players.get(attachment);
  }

  #rowOf(attachment, batch) {
    const { key, source, miniature, error, uploaded, isStalled } = attachment;
    const name = fileNameOf(source);
    const remove = () => {
      attachment.cancel();
      batch.attachments = batch.attachments.filter(other => other !== attachment);
      this.#onEdit(batch);
    };
    const build = () =>
      h(
        "li",
        { class: "attachment" },
        miniature ?? icon("file"),
        h(
          "span",
          { class: "file-text" },
          h("strong", { title: name }, name),
          error
            ? h("span", { class: "problem", role: "alert" }, errorText(error))
            : uploaded
              ? h("span", {}, factsOf(uploaded))
              : isStalled
                ? h("span", { role: "status" }, t("Waiting for the server…"))
                : h("progress", { "aria-label": t("Upload of {name}", { name }) }),
        ),
        error?.code && textButton(t("Try again"), () => this.#restart(batch, [attachment])),
        iconButton("close", t("Remove {name}", { name }), remove),
        this.#playerOf(attachment),
      );
    return { key, build, version: [!miniature, !uploaded, isStalled, error?.message].join() };
  }

  #footOf(batch) {
    const { key, message, attachments } = batch;
    const isOnline = this.#store.client.state === "online";
    const isUnsaved = batch.isKept === false;
    const hasChoice = attachments.some(canBeOriginal);
    const state = message && (attachments.some(({ error }) => error) ? t("Not sent") : t("Sends after the upload"));
    const onChange = ({ target }) => {
      batch.isOriginal = target.checked;
      this.#restart(batch, batch.attachments.filter(canBeOriginal));
    };
    const build = () =>
      h(
        "li",
        { class: "tray-foot" },
        hasChoice &&
          h(
            "label",
            { class: "check-row" },
            h("input", { type: "checkbox", ".checked": batch.isOriginal, onChange }),
            t("Original, with location and camera data"),
          ),
        message &&
          h(
            "div",
            { class: "tray-message" },
            h("p", { role: "status" }, h("strong", {}, state), message.text && ": ", h("bdi", {}, message.text)),
            isOnline
              ? textButton(t("Cancel"), () => this.#drop(other => other === batch))
              : [
                  textButton(t("Edit"), () => this.#takeBack(batch)),
                  textButton(t("Discard"), () => this.#discard(batch)),
                ],
          ),
        // Safari on iOS ignores `beforeunload`, so the warning must also be on the page.
        isUnsaved && h("div", {}, t("Keep this page open until the upload has finished.")),
      );
    return { key, build, version: [hasChoice, isUnsaved, state, isOnline].join() };
  }
}
