// Prepares and uploads one message attachment.

import { randomId } from "../client/timers.js";
import { t } from "../i18n/i18n.js";
import { sizeText } from "./kinds.js";
import { prepareFile } from "./prepare.js";

/** Files are prepared one at a time: a decoded photo can take 200 MB. */
let lastPreparation = Promise.resolve();

export class Attachment {
  key = randomId();
  /** The File to upload, or an already uploaded `files` entry if an unsent message was returned to the composer. */
  source;
  /** The upload progress, from 0 to 1. */
  progress = 0;
  /** Whether an upload request has failed and there has been no progress since. */
  isStalled = false;
  miniature = null;
  error = null;
  /** The entry for the message's `files`, set once the upload is complete. */
  uploaded = null;
  #options;
  #attempt = null;

  /** `options`: {client, conv, onChange}. */
  constructor(source, options) {
    this.source = source;
    this.uploaded = source.id ? source : null;
    this.#options = options;
  }

  /** Starts the upload, cancelling any earlier attempt. */
  async start(isOriginal) {
    this.cancel();
    const { signal } = (this.#attempt = new AbortController());
    try {
      this.uploaded = await this.#upload(isOriginal, signal);
    } catch (error) {
      if (signal.aborted) return;
      if (error.retry && this.#options.client.state !== "online")
        // The upload timed out during a long offline period. Restart it; it will wait for a connection.
        return this.start(isOriginal);
      this.error = error;
    }
    this.#options.onChange();
  }

  cancel() {
    this.#attempt?.abort();
    this.#discard(this.uploaded ?? {});
    Object.assign(this, { uploaded: null, error: null, progress: 0, isStalled: false });
  }

  async #waitForConnection(signal) {
    const { client, onChange } = this.#options;
    if (client.state !== "online" && !signal.aborted) {
      this.isStalled = true;
      onChange();
      let stopListening;
      await new Promise(resolve => {
        stopListening = client.on("ready", resolve);
        signal.addEventListener("abort", resolve);
      });
      stopListening();
    }
    signal.throwIfAborted();
  }

  async #upload(isOriginal, signal) {
    const { client, conv, onChange } = this.#options;
    const preparation = lastPreparation.then(() => {
      signal.throwIfAborted();
      return prepareFile(this.source, { isOriginal });
    });
    lastPreparation = preparation.then(
      () => {},
      () => {},
    );
    const { file, thumbnail, miniature = null, ...measured } = await preparation;
    this.miniature = miniature;
    onChange();
    await this.#waitForConnection(signal);
    const { max_file } = client.hello.uploads;
    if (file.size > max_file) throw new Error(t("Too large. The limit is {size}.", { size: sizeText(max_file) }));
    const uploaded = {
      ...measured,
      ...(await client.upload(conv, file, {
        signal,
        onProgress: (sent, size) => {
          const progress = sent / (size || 1);
          this.isStalled &&= progress === this.progress;
          this.progress = progress;
          onChange();
        },
        onRetry: () => {
          this.isStalled = true;
          onChange();
        },
      })),
    };
    if (thumbnail)
      // If the thumbnail upload fails, send the image without a thumbnail.
      uploaded.thumbnail = await client
        .upload(conv, thumbnail, {
          signal,
          name: `thumbnail-${file.name}`,
        })
        .then(
          ({ id }) => id,
          () => undefined,
        );
    if (signal.aborted) this.#discard(uploaded);
    signal.throwIfAborted();
    return uploaded;
  }

  /** Deletes an unused upload and its thumbnail. If this fails, the server deletes them after a day. */
  #discard({ id, thumbnail }) {
    for (const upload of [id, thumbnail].filter(Boolean)) this.#options.client.cancelUpload(upload).catch(() => {});
  }
}
