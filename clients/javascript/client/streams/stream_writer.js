// Writes the pieces of an iterator into one message. One append is under way at
// a time, and the next one takes all text that has come in the meantime.

import { checkedId } from "../checks.js";
import { CaucusError } from "../errors.js";
import { randomId } from "../timers.js";
import { resumeMessage } from "./stream_resume.js";

/** In UTF-16 units. So an append fits the node's 16 KiB, and a frame even if
 * JSON escapes every character. Beyond it, the iterator must wait. */
const APPEND_LENGTH_MAX = 4096;
/** While the iterator is silent, an empty append keeps the message open, and
 * tells the writer whether a reader has stopped it. */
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
    const iterate = pieces?.[Symbol.asyncIterator] ?? pieces?.[Symbol.iterator];
    if (!iterate) throw new TypeError("stream needs an iterable of strings");
    this.#iterator = iterate.call(pieces);
    this.#timers = timers;
  }

  async readAll() {
    const decoder = new TextDecoder();
    try {
      while (!this.#hasEnded) {
        const { done, value } = await this.#iterator.next();
        if (done) break;
        this.#text += typeof value === "string" ? value : decoder.decode(value, { stream: true });
        if (this.#text !== "") this.#wakeWriter();
        while (this.#text.length >= APPEND_LENGTH_MAX)
          await new Promise(resolve => {
            this.#wakeReader = resolve;
          });
      }
      this.#text += decoder.decode();
    } catch (error) {
      this.failure = { error };
    }
    this.#hasEnded = true;
    this.#wakeWriter();
  }

  /** Returns the next text, "" if none has come for a while, or null at the end. */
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
    // If the other half of a character never comes, `toJson` writes U+FFFD.
    const text = this.#wholeCharacters || (this.#hasEnded ? this.#text : "");
    this.#text = this.#text.slice(text.length);
    this.#wakeReader();
    return text;
  }

  get #wholeCharacters() {
    return this.#text.slice(0, APPEND_LENGTH_MAX).replace(HALF_CHARACTER, "");
  }

  /** Lets the iterator clean up. A generator does so only after its next piece,
   * which may never come. */
  async stop() {
    this.#hasEnded = true;
    await this.#iterator.return?.();
  }
}

/** The commands for the messages of one call. */
function commandsFor(persist, conv, options) {
  const shared = { conv, ...authorOf(options) };
  return {
    send: fields =>
      persist("msg.send", {
        ...options,
        ...fields,
        conv,
        stream: true,
        body: { ...options.body, text: "" },
      }),
    append: (seq, fields) => persist("msg.append", { ...shared, seq, ...fields }),
    close: (seq, status, fields) => persist("msg.close", { ...shared, seq, status, ...fields }),
    delete: seq => persist("msg.delete", { conv, seq }),
    async readText(seq) {
      const { messages } = await persist("msg.get", { conv, seqs: [seq], seen: seq });
      return messages[0]?.body?.text ?? "";
    },
  };
}

const bytesOf = text => new TextEncoder().encode(text).length;
const otherWriterError = () => new CaucusError("conflict", "Another client is streaming to this message.");

/** Appends the source from `offset` on, and closes the message. `isShared`:
 * another instance of the back end may be writing to it. */
async function writeAll(message, seq, source, { offset = 0, isShared = false } = {}) {
  let isComplete = false;
  // `length` spares the answer of a writer that is ahead.
  const close = status => message.close(seq, status, isShared && { length: offset });
  source.readAll();
  try {
    for (let text; (text = await source.take()) !== null; ) {
      const answer = await message.append(seq, { offset, text });
      offset += bytesOf(text);
      if (isShared && answer.length > offset) throw otherWriterError();
    }
    if (source.failure) throw source.failure.error;
    isComplete = true;
  } catch (error) {
    const code = error === source.failure?.error ? null : error?.code;
    if (isShared && code === "conflict") throw error; // a close would end the other writer's answer
    if (code !== "closed") {
      await close("failed").catch(() => {}); // or else the node closes it later
      throw error;
    }
  }
  // If it is closed already, this only asks how it has ended.
  const { status, length } = await close("done");
  if (isShared && status === "done" && (!isComplete || length !== offset)) throw otherWriterError();
  return { seq, status, length };
}

function checkArguments(pieces, { body, cid, resume }) {
  if (body?.text !== undefined) throw new TypeError("body.text must not be set: the text comes from the iterator");
  if (resume === undefined) return;
  if (resume !== "continue" && resume !== "replace") throw new TypeError('resume must be "continue" or "replace"');
  // An iterator would begin again, and so double the text.
  if (!cid || typeof pieces !== "function")
    throw new TypeError("resume needs a cid, and a function that returns the chunks");
}

/** See `CaucusClient.stream`. `persist(op, fields)` repeats a command until it
 * has an answer. */
export async function writeStream({ persist, timers }, conv, pieces, options) {
  checkArguments(pieces, options);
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
    source?.stop().catch(() => {}); // the outcome of the message matters more
  }
}

/** Returns {from} or {}. A missing user must not mean the service. */
function authorOf(options) {
  return "from" in options ? { from: checkedId(options.from, "from") } : {};
}
