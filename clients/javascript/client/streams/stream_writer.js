// Streams an iterator's chunks into one message. Only one append is in flight at a time, and the next append carries
// the text that has accumulated in the meantime.

import { checkedId, checkedOptions, MESSAGE_OPTIONS } from "../checks.js";
import { CaucusError } from "../errors.js";
import { bytesOf } from "../json.js";
import { randomId } from "../timers.js";
import { resumeMessage } from "./stream_resume.js";

/**
 * Maximum append length in UTF-16 code units. It fits the server's 16 KiB limit, and fits a WebSocket frame even if
 * JSON escapes every character. Reading from the iterator pauses while this much text is buffered.
 */
const APPEND_LENGTH_MAX = 4096;
/** Keep-alive interval while the iterator is idle. An empty append keeps the stream open and detects cancellation. */
const KEEP_ALIVE_MS = 2000;
const HALF_CHARACTER = /[\ud800-\udbff]$/;

/** Reads ahead in an iterator of strings or UTF-8 bytes. */
class TextSource {
  /** {error} if the iterator has thrown. */
  failure = null;
  #iterator;
  #timers;
  #text = "";
  #hasEnded = false;
  #wakeWriter = () => {};
  #wakeReader = () => {};

  constructor(pieces, timers) {
    // Babel uses "@@asyncIterator" in engines that lack the symbol, such as older versions of Hermes.
    const iterate = pieces?.[Symbol.asyncIterator ?? "@@asyncIterator"] ?? pieces?.[Symbol.iterator];
    if (!iterate) throw new TypeError("stream needs an iterable of strings");
    this.#iterator = iterate.call(pieces);
    this.#timers = timers;
  }

  async readAll() {
    let decoder; // created only for bytes, because React Native has no TextDecoder
    try {
      while (!this.#hasEnded) {
        const { done, value } = await this.#iterator.next();
        if (done) break;
        if (typeof value !== "string") decoder ??= new TextDecoder();
        this.#text += typeof value === "string" ? value : decoder.decode(value, { stream: true });
        if (this.#text !== "") this.#wakeWriter();
        while (this.#text.length >= APPEND_LENGTH_MAX)
          await new Promise(resolve => {
            this.#wakeReader = resolve;
          });
      }
      this.#text += decoder?.decode() ?? "";
    } catch (error) {
      this.failure = { error };
    }
    this.#hasEnded = true;
    this.#wakeWriter();
  }

  /** Returns the next chunk of text, "" after `KEEP_ALIVE_MS` without text, or null at the end. */
  async take() {
    let isLate = false;
    const timer = this.#timers.set(() => {
      isLate = true;
      this.#wakeWriter();
    }, KEEP_ALIVE_MS);
    while (!isLate && !this.#hasEnded && this.#wholeCharacters === "")
      await new Promise(resolve => {
        this.#wakeWriter = resolve;
      });
    this.#timers.clear(timer);
    if (this.#hasEnded && this.#text === "") return null;
    // If the input ends in a lone surrogate, `toJson` replaces it with U+FFFD.
    const text = this.#wholeCharacters || (this.#hasEnded ? this.#text : "");
    this.#text = this.#text.slice(text.length);
    this.#wakeReader();
    return text;
  }

  get #wholeCharacters() {
    return this.#text.slice(0, APPEND_LENGTH_MAX).replace(HALF_CHARACTER, "");
  }

  /** Closes the iterator. This may never resolve, because a generator only closes at its next `yield`. */
  async stop() {
    this.#hasEnded = true;
    await this.#iterator.return?.();
  }
}

/** Returns the streaming commands, bound to the conversation and options of one `stream` call. */
function commandsFor(persist, conv, options) {
  const shared = { conv, ...authorOf(options) };
  let id; // of the message sent last; unlike its seq, not reused after a server rollback
  const write = (op, fields) => persist(op, { ...shared, ...fields, ...(id && { id }) });
  return {
    async send(fields) {
      const body = { ...options.body, text: "" };
      const ack = await persist("msg.send", { ...options, ...fields, conv, stream: true, body });
      id = ack.id;
      return ack;
    },
    append: (seq, fields) => write("msg.append", { seq, ...fields }),
    close: (seq, status, fields) => write("msg.close", { seq, status, ...fields }),
    delete: seq => persist("msg.delete", { conv, seq }),
    async readText(seq) {
      const { messages } = await persist("msg.get", { conv, seqs: [seq], seen: seq });
      return messages[0]?.body?.text ?? "";
    },
  };
}

const otherWriterError = () => new CaucusError("conflict", "Another client is streaming to this message.");

/**
 * Appends `source` starting at byte `offset`, then closes the stream. `isShared` means that another backend instance
 * may be writing to the same message.
 */
async function writeAll(message, seq, source, { offset = 0, isShared = false } = {}) {
  let isComplete = false;
  // The `length` precondition prevents closing the stream if another writer has appended more text.
  const close = status => message.close(seq, status, isShared && { length: offset });
  source.readAll();
  try {
    for (let text; (text = await source.take()) !== null; ) {
      const response = await message.append(seq, { offset, text });
      offset += bytesOf(text);
      if (isShared && response.length > offset) throw otherWriterError();
    }
    if (source.failure) throw source.failure.error;
    isComplete = true;
  } catch (error) {
    const code = error === source.failure?.error ? null : error?.code;
    if (isShared && code === "conflict") throw error; // closing would cut off the other writer
    if (code !== "closed") {
      await close("failed").catch(() => {}); // if this fails too, the server times the stream out
      throw error;
    }
  }
  // If the stream is already closed, this just returns its final status.
  const { status, length } = await close("done");
  if (isShared && status === "done" && (!isComplete || length !== offset)) throw otherWriterError();
  return { seq, status, length };
}

function checkArguments(pieces, { body, cid, resume }) {
  if (body?.text !== undefined) throw new TypeError("body.text must not be set: the text comes from the iterator");
  if (resume === undefined) return;
  if (resume !== "continue" && resume !== "replace") throw new TypeError('resume must be "continue" or "replace"');
  // Resuming needs a function that receives the text so far. A plain iterator would restart and duplicate the text.
  if (!cid || typeof pieces !== "function")
    throw new TypeError("resume needs a cid, and a function that returns the chunks");
}

/** See `CaucusClient.stream`. `persist(op, fields)` sends a command with retries. */
export async function writeStream({ persist, timers }, conv, pieces, options) {
  checkArguments(pieces, checkedOptions(options, ...MESSAGE_OPTIONS, "body", "resume"));
  const { resume, cid, ...fields } = options;
  const message = commandsFor(persist, conv, fields);
  let source;
  try {
    if (!resume) {
      source = new TextSource(pieces, timers);
      const { seq } = await message.send({ cid: cid ?? randomId() });
      return { conv, ...(await writeAll(message, seq, source)) };
    }
    const { seq, text, end } = await resumeMessage(message, cid, resume);
    if (end) return { conv, seq, status: end.status, length: end.length };
    source = new TextSource(pieces(text), timers);
    return { conv, ...(await writeAll(message, seq, source, { offset: bytesOf(text), isShared: true })) };
  } finally {
    source?.stop().catch(() => {}); // a cleanup error must not mask the stream's result
  }
}

/**
 * Returns the optional author field, as {from} or {}. Throws on `from: undefined`, which would otherwise post under the
 * API key's own identity.
 */
function authorOf(options) {
  return "from" in options ? { from: checkedId(options.from, "from") } : {};
}
