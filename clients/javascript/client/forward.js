// Forwards a message as a new message of the user's own. It is a function rather than a method so that bundlers can
// tree-shake it. caucus.d.ts documents it, and clients/python/src/caucus_chat/forward.py is its twin.

import { checkedClient, checkedFields, checkedOptions } from "./checks.js";
import { CaucusError, throwIfAborted } from "./errors.js";
import { randomId } from "./timers.js";

/** @typedef {import("../caucus.js").CaucusClient} Client */
/** @typedef {import("../protocol.js").FileRef} FileRef */
/** @typedef {import("../protocol.js").UploadedFile} UploadedFile */

/** The server's limit on a message body. A streamed or imported message can be larger. */
const BODY_BYTES_MAX = 16 * 1024;
/** The server accepts a `cid` of 64 bytes. That of an upload is the message's, with a suffix. */
const CID_BYTES_MAX = 60;

/** @param {string} text */
const bytesOf = text => new TextEncoder().encode(text).length;

/** @param {any} message */
function checkMessage(message) {
  if (typeof message !== "object" || !message) throw new TypeError("message must be an object");
  const { body = {}, files = [] } = message;
  if (typeof body !== "object" || !body || Array.isArray(body)) throw new TypeError("message.body must be an object");
  /** @param {any} file */
  const isFile = file => [file?.id, file?.name, file?.type].every(field => typeof field === "string");
  if (!Array.isArray(files) || !files.every(isFile))
    throw new TypeError("message.files must be an array of objects with the strings id, name and type");
}

/** @param {object} body */
const fits = body => bytesOf(JSON.stringify(body)) <= BODY_BYTES_MAX;

/** Copies files into a conversation. A repeated copy with the same `cid` yields the same file ids. */
class FileCopies {
  #client;
  #conv;
  #signal;
  /** The uploads that were incomplete before this attempt, so that no earlier attempt has attached them. */
  #fresh = new Set();

  /**
   * @param {Client} client
   * @param {string} conv
   * @param {AbortSignal} [signal]
   */
  constructor(client, conv, signal) {
    this.#client = client;
    this.#conv = conv;
    this.#signal = signal;
  }

  /**
   * @param {UploadedFile} file
   * @param {string} cid
   * @returns {Promise<FileRef>}
   */
  async add({ id, name, type, width, height, preview, thumbnail }, cid) {
    const { links } = await this.#client.fileLinks(thumbnail ? [id, thumbnail] : [id]);
    const [url, thumbnailUrl] = [id, thumbnail].map(wanted => links.find(link => link.id === wanted)?.url);
    if (!url) throw new CaucusError("message_not_found", "A file of this message is no longer available.");
    const [content, small] = await Promise.all([this.#download(url), thumbnailUrl && this.#download(thumbnailUrl)]);
    return {
      // The server serves most types as application/octet-stream.
      id: await this.#upload(content.slice(0, content.size, type), name, cid),
      width,
      height,
      preview,
      thumbnail: small ? await this.#upload(small, "thumbnail", `${cid}t`) : undefined,
    };
  }

  /** Frees the user's quota. If this fails, the server deletes the copies after a day. */
  async discard() {
    await Promise.all([...this.#fresh].map(id => this.#client.request("file.cancel", { id }).catch(() => {})));
  }

  /** @param {string} url */
  async #download(url) {
    let response;
    try {
      response = await fetch(url, { signal: this.#signal });
      if (response.ok) return await response.blob();
    } catch (error) {
      throwIfAborted(this.#signal);
      throw CaucusError.fromNetwork(error);
    }
    throw await CaucusError.fromResponse(response);
  }

  /**
   * @param {Blob} content
   * @param {string} name
   * @param {string} cid
   */
  async #upload(content, name, cid) {
    let isFresh = false;
    const { id } = await this.#client.upload(this.#conv, content, {
      name,
      cid,
      signal: this.#signal,
      onProgress: (sent, size) => {
        isFresh ||= sent < size;
      },
    });
    if (isFresh) this.#fresh.add(id);
    return id;
  }
}

/**
 * @param {Client} client
 * @param {string} conv
 * @param {{body?: {text?: unknown}, files?: readonly UploadedFile[]}} message
 * @param {{cid?: string, signal?: AbortSignal}} [options]
 */
export async function forward(client, conv, message, options = {}) {
  const { cid = randomId(), signal } = checkedOptions(options, "cid", "signal");
  checkedClient(client, "forward");
  checkedFields({ conv });
  checkMessage(message);
  if (!cid || bytesOf(cid) > CID_BYTES_MAX) throw new TypeError(`cid must have 1 to ${CID_BYTES_MAX} bytes`);
  const { body, files: originals = [] } = message;
  const plain = typeof body?.text === "string" && body.text ? { text: body.text } : {};
  const marked = { ...plain, forwarded: true };
  if (!plain.text && originals.length === 0)
    throw new CaucusError("bad_request", "The message has neither text nor files to forward.");
  if (!fits(plain)) throw new CaucusError("too_large", "The message is too long to forward.");
  const copies = new FileCopies(client, conv, signal);
  try {
    const files = [];
    for (const [index, file] of originals.entries()) files.push(await copies.add(file, `${cid}.${index}`));
    throwIfAborted(signal);
    // Without `mentions`, the server would notify the users whom the text names.
    const fields = { conv, cid, mentions: [], ...(files.length > 0 && { files }) };
    return await client.persist("msg.send", { ...fields, body: fits(marked) ? marked : plain }).catch(error => {
      if (error.code !== "forbidden" || error.reason) throw error;
      return client.persist("msg.send", { ...fields, body: plain }); // only the marker needs the permission `custom`
    });
  } catch (error) {
    // After a temporary error, the message may be stored, and a retry reuses the copies.
    if (!(error instanceof CaucusError && error.retry)) await copies.discard();
    throw error;
  }
}
