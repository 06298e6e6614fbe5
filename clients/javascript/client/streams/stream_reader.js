// Keeps the text of open messages up to date, in `Conversation.unfinished`.
// Appends have no seq, so their offsets show what is doubled or missing. Each
// copy of a text is a beginning of the final one: the longer copy is the newer.

import { changed, isMessage, isOpen, bodyTextOf } from "../entries.js";

/** The node's limit for `msg.get`. */
const BATCH_MAX = 100;
/** Limit for events that wait for a load. Beyond it the oldest are dropped, and
 * the gap causes another load. */
const WAITING_MAX = 1000;
const RETRY_MS = 500;

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
/** body -> the bytes of its text, so that an append need not count them. */
const lengths = new WeakMap();

/** Returns the message after an append, or null if text before it is missing. */
function withAppend(message, { offset, text }) {
  const length = lengths.get(message.body) ?? encoder.encode(bodyTextOf(message)).length;
  if (offset > length) return null;
  const added = encoder.encode(text).subarray(length - offset);
  const body = { ...message.body, text: bodyTextOf(message) + decoder.decode(added) };
  lengths.set(body, length + added.length);
  return { ...message, body };
}

export class StreamReader {
  #socket;
  #timers;
  #onChange;
  /** Conversation -> {seqs, waiting, isAsking}: the messages to load, and the
   * events that the answer may lack. */
  #loads = new WeakMap();

  /** `onChange(conversation, message)`: an open message has grown or ended. */
  constructor({ socket, timers, onChange }) {
    this.#socket = socket;
    this.#timers = timers;
    this.#onChange = onChange;
  }

  /** Takes the event `msg.appended`. */
  takeAppend(conversation, event) {
    const { seq } = event;
    const message = conversation.unfinished.get(seq) ?? conversation.log.at(seq);
    if (message && !isOpen(message)) return;
    const grown = message && withAppend(message, event);
    if (grown) return this.#keep(conversation, grown);
    // The end of a running load tries the append again.
    if (!this.#loads.get(conversation)?.isAsking) this.load(conversation, [seq]);
    this.#keepForLoad(conversation, event);
  }

  /** Takes new entries, and messages from a page. */
  follow(conversation, entries) {
    for (const entry of entries) {
      const seq = entry.target ?? entry.seq;
      const message = conversation.unfinished.get(seq);
      if (message) this.#keep(conversation, changed(message, entry));
      else if (isMessage(entry) && isOpen(entry)) this.#add(conversation, entry);
      else this.#keepForLoad(conversation, entry);
    }
  }

  /** Takes a row of `conv.list`, `conv.info` or `sync`. */
  takeRow(conversation, row) {
    const { head, last, messages = [], changed: older = [], unfinished = [] } = row;
    if (row.more_unfinished) this.load(conversation);
    const open = [last, ...messages, ...older, ...unfinished].filter(isOpen);
    if (head < conversation.log.seen)
      // a close may have overtaken the row
      this.load(
        conversation,
        open.map(({ seq }) => seq),
      );
    else this.follow(conversation, open);
  }

  /** Loads the text so far; by default, of all open messages. */
  load(conversation, seqs = [...conversation.unfinished.keys()]) {
    const running = this.#loads.get(conversation);
    if (running) seqs.forEach(seq => running.seqs.add(seq));
    else if (seqs.length > 0) this.#loadAll(conversation, { seqs: new Set(seqs), waiting: [] });
  }

  #add(conversation, message) {
    if (!isOpen(conversation.log.at(message.seq) ?? message)) return;
    conversation.takeText(message);
    // The event `messages` tells only of those that join the run.
    if (message.seq <= conversation.log.base) this.#onChange(conversation, message);
  }

  #keep(conversation, message) {
    const before = conversation.unfinished.get(message.seq);
    conversation.takeText(message);
    if (!isOpen(message) || !before || bodyTextOf(message).length !== bodyTextOf(before).length)
      this.#onChange(conversation, message);
  }

  #keepForLoad(conversation, event) {
    const waiting = this.#loads.get(conversation)?.waiting;
    if (waiting?.push(event) > WAITING_MAX) waiting.shift();
  }

  async #loadAll(conversation, load) {
    this.#loads.set(conversation, load);
    try {
      while ((await this.#loadPage(conversation, load)) && load.seqs.size > 0)
        await new Promise(resolve => this.#timers.set(resolve, RETRY_MS));
    } finally {
      this.#loads.delete(conversation);
    }
  }

  /** Returns false if another attempt would not help. */
  async #loadPage(conversation, load) {
    const { conv, log } = conversation;
    const seqs = [...load.seqs].slice(0, BATCH_MAX);
    seqs.forEach(seq => load.seqs.delete(seq));
    let page;
    load.isAsking = true;
    try {
      page = await this.#socket.request("msg.get", { conv, seqs, seen: log.head });
    } catch (error) {
      seqs.forEach(seq => load.seqs.add(seq));
      return error.retry && this.#socket.state !== "stopped";
    } finally {
      load.isAsking = false;
    }
    if (log !== conversation.log) return false; // the operator has restored an older backup
    this.#takePage(conversation, load, seqs, page);
    return true;
  }

  #takePage(conversation, load, seqs, { messages, more }) {
    const found = new Map(messages.map(message => [message.seq, message]));
    const answered = seqs.filter(seq => found.has(seq) || !more);
    for (const seq of seqs)
      if (!answered.includes(seq)) load.seqs.add(seq);
      else if (!found.has(seq)) conversation.unfinished.delete(seq);
    const waiting = load.waiting.splice(0);
    this.follow(conversation, messages);
    for (const event of waiting)
      if (event.ev !== "msg.appended") this.follow(conversation, [event]);
      else if (conversation.unfinished.has(event.seq) || !answered.includes(event.seq))
        this.takeAppend(conversation, event);
  }
}
