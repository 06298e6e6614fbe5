// A bot that runs handlers for messages and button clicks. See docs/guides/bots.md, and bot.d.ts for the API.
//
// Live events only schedule a conversation. The bot then reads the conversation's log from its read position on the
// server, so live traffic, reconnects and restarts all use the same code. bot.py in the Python SDK has the same design.

import { CaucusClient } from "./caucus.js";
import { retryWaitMs } from "./client/backoff.js";
import { bearer, checkedOptions, sendOptionsOf } from "./client/checks.js";
import { bodyTextOf } from "./client/entries.js";
import { CaucusError } from "./client/errors.js";

export { visibleText } from "./client/visible_text.js";

/** After this many entries, a conversation goes to the end of the queue, so that a backlog cannot starve the others. */
const PAGE = 20;
/** An entry is skipped after its handlers have failed this often with a temporary CaucusError. */
const ATTEMPTS_MAX = 5;
/** How long `stop` waits for running handlers. Unfinished handlers run again at the next start. */
const STOP_MS = 5000;
/** A handler that runs for this long is logged, and stops counting towards `concurrency`. */
const SLOW_MS = 60_000;
/** The prefix of a reply's idempotency key, in both SDKs. */
const REPLY_PREFIX = "bot-";
/** Notices for a user who would otherwise wait for the result of a click. An error's own text may contain secrets. */
const FAILED_TEXT = "An error occurred while handling the click. The action may be incomplete.";
const GONE_TEXT = "The text of a decided request is no longer available, so the decision is ignored.";

function checkedHandler(handler) {
  if (typeof handler === "function") return handler;
  throw new TypeError("the handler must be a function, and the only argument");
}

function logError(error, entry) {
  if (entry) console.error(`caucus-chat: a handler failed in ${entry.conv} at seq ${entry.seq}:`, error);
  else console.error(`caucus-chat: ${error.message} (${error.code})`);
}

/** Returns the body that was approved, or nothing if it was deleted, or replaced by an edit before release 1.1. */
function approvedBodyOf({ body, decided, edited = 0 }) {
  return edited > decided?.ts ? decided.body : body;
}

const withExplicitMentions = (options = {}) => ({ ...options, mentions: options.mentions ?? [] });

/** Mentions users only on request. A bot's text often comes from a user or a model, and may contain `@everyone`. */
class BotClient extends CaucusClient {
  async send(conv, body, ...rest) {
    return super.send(conv, body, withExplicitMentions(sendOptionsOf(...rest)));
  }

  stream(conv, source, options) {
    return super.stream(conv, source, withExplicitMentions(options));
  }

  edit(conv, seq, body, options) {
    return super.edit(conv, seq, body, withExplicitMentions(options));
  }
}

/** Records whether the handler has awaited a reply, and can therefore receive the reply's error. */
class ReplyPromise extends Promise {
  isAwaited = false;

  // biome-ignore lint/suspicious/noThenProperty: this class is a promise
  then(...callbacks) {
    this.isAwaited = true;
    return super.then(...callbacks);
  }
}

/** The replies of one handler call. They are numbered, so that a repeated call uses the same idempotency keys. */
class Replies {
  #promises = [];
  #client;
  #message;
  #prefix;
  #count = 0;

  constructor(client, message, prefix) {
    this.#client = client;
    this.#message = message;
    this.#prefix = prefix;
  }

  reply = (body, options) => {
    if (typeof body !== "string" && (typeof body !== "object" || body === null))
      throw new TypeError("reply needs a string or a message body");
    // The server would store these as custom fields, so the message would have no buttons, or anyone could approve it.
    const misplaced = ["actions", "once", "for"].find(name => Object.hasOwn(body, name));
    if (misplaced)
      throw new TypeError(`${misplaced} is an option, not a body field: reply(text, { ${misplaced}: ... })`);
    return this.#track(this.#send(typeof body === "string" ? { text: body } : body, this.#withDefaults(options)));
  };

  stream = (source, options) => {
    const { resume = "replace", ...others } = this.#withDefaults(options);
    const resumable = typeof source !== "function" && resume === "replace" ? () => source : source;
    return this.#track(this.#client.stream(this.#message.conv, resumable, { ...others, resume }));
  };

  /** Waits for all replies. Returns the errors of those that the handler did not await. */
  settle = async () => {
    const errors = [];
    for (const { promise, result } of this.#promises)
      await promise.catch(error => result.isAwaited || errors.push(error));
    return errors;
  };

  #withDefaults(options = {}) {
    if (typeof options !== "object" || !options || Array.isArray(options))
      throw new TypeError("the second argument must be an options object, as in reply(text, { actions })");
    // A missing setting must not let everyone approve.
    if ("for" in options && !options.for?.length) throw new TypeError("`for` must list at least one user");
    const { seq, thread_only } = this.#message;
    const cid = options.cid ?? `${this.#prefix}-${this.#count++}`;
    return { ...(thread_only && { reply_to: seq, thread_only }), ...options, cid };
  }

  #track(promise) {
    const result = ReplyPromise.resolve(promise);
    Promise.prototype.then.call(result, null, () => {}); // `settle` returns the error
    this.#promises.push({ promise, result });
    return result;
  }

  async #send(body, options) {
    const { conv } = this.#message;
    try {
      return await this.#client.send(conv, body, options);
    } catch (error) {
      if (this.#client.outbox.get(options.cid, conv)) this.#client.discard(options.cid, conv);
      const earlier = error.code === "conflict" && (await this.#findSent(options.cid));
      if (!earlier) throw error;
      return { conv, seq: earlier.seq, id: earlier.id, ts: earlier.ts };
    }
  }

  /** Finds the reply that an earlier call of the handler sent with different content. */
  async #findSent(cid) {
    const { conv, seq } = this.#message;
    for (let page = { to_seq: seq, more: true }; page.more; ) {
      page = await this.#client.persist("msg.history", { conv, after: page.to_seq, limit: 100, linearizable: true });
      const found = page.messages.find(message => message.cid === cid && message.from === this.#client.me);
      if (found) return found;
    }
  }
}

export class Bot {
  client;
  #concurrency;
  #handlers = { message: [], click: [] };
  #onError = logError;
  /** conv -> {seq, id} of the last handled entry, until the server has stored that position. */
  #unsaved = new Map();
  /** conv -> the number of temporary handler failures for the conversation's next entry. */
  #attempts = new Map();
  /** The conversations that may have unhandled entries, in round-robin order. */
  #due = new Set();
  /** Each maps a conversation to its running task, or to its retry timer. */
  #serving = new Map();
  #saving = new Map();
  #paused = new Map();
  /** The conversations in `#serving` that count towards `concurrency`. */
  #slotHolders = new Set();
  #isRunning = false;
  #finish = null;

  constructor(options) {
    const { key, concurrency = 32, ...others } = checkedOptions(options, "url", "key", "WebSocket", "concurrency");
    bearer(key, "the bot's API key (`key`)");
    if (!Number.isInteger(concurrency) || concurrency < 1)
      throw new TypeError("concurrency must be a positive integer");
    this.#concurrency = concurrency;
    this.client = new BotClient({ ...others, token: key });
  }

  onMessage(handler) {
    this.#handlers.message.push(checkedHandler(handler));
  }

  onClick(handler) {
    this.#handlers.click.push(checkedHandler(handler));
  }

  onError(handler) {
    this.#onError = checkedHandler(handler);
  }

  async run() {
    if (this.#finish) throw new TypeError("a Bot can run only once");
    if (Object.values(this.#handlers).flat().length === 0) throw new TypeError("call onMessage or onClick before run");
    try {
      await new Promise((resolve, reject) => {
        this.#finish = resolve;
        this.#isRunning = true;
        this.#connect(reject);
      });
      await this.#drain();
    } finally {
      this.#isRunning = false;
      this.#paused.forEach(timer => clearTimeout(timer));
      this.client.close();
    }
  }

  stop() {
    this.#isRunning = false;
    this.#finish?.();
  }

  #connect(fail) {
    const { client } = this;
    const check = ({ conv, log, read }) => log.head > read && this.#schedule(conv);
    client.on("conversation", check);
    client.on("entries", ({ conversation }) => check(conversation));
    client.on("ready", () => {
      client.loadAllConversations().catch(() => {}); // rejects only if the client stops
      this.#startDue();
    });
    client.on("state", ({ state, error }) => state === "stopped" && fail(error ?? CaucusError.disconnected()));
    client.on("error", error => client.state !== "stopped" && this.#report(error));
    client.connect();
  }

  async #drain() {
    let timer;
    await new Promise(resolve => {
      timer = setTimeout(resolve, STOP_MS);
      Promise.all(this.#serving.values())
        .then(() => Promise.all(this.#saving.values()))
        .then(resolve);
    });
    clearTimeout(timer);
  }

  async #report(error, entry) {
    try {
      await this.#onError(error, entry);
    } catch (failure) {
      console.error("caucus-chat: the onError handler failed:", failure, error);
    }
  }

  // -- scheduling -------------------------------------------------------------

  #schedule(conv) {
    this.#due.add(conv);
    this.#startDue();
  }

  #startDue() {
    for (const conv of this.#due) {
      if (!this.#isRunning || this.client.state !== "online" || this.#slotHolders.size >= this.#concurrency) return;
      if (this.#serving.has(conv) || this.#paused.has(conv)) continue;
      this.#due.delete(conv);
      this.#slotHolders.add(conv);
      const task = this.#servePage(conv)
        .catch(error => this.#retryLater(conv, error))
        .then(() => {
          this.#serving.delete(conv);
          this.#slotHolders.delete(conv);
          if (this.#due.delete(conv)) this.#due.add(conv);
          this.#startDue();
        });
      this.#serving.set(conv, task);
    }
  }

  #noteSlowHandler({ conv, seq }) {
    console.warn(`caucus-chat: a handler has blocked ${conv} at seq ${seq} for ${SLOW_MS / 1000} s`);
    this.#slotHolders.delete(conv);
    this.#startDue();
  }

  #retryLater(conv, error) {
    if (error.code === "conv_not_found") {
      this.#unsaved.delete(conv); // the bot is no longer a member
      this.#attempts.delete(conv);
    } else if (this.#isRunning && !this.#paused.has(conv)) {
      if (!error.retry) this.#report(error);
      const resume = () => this.#paused.delete(conv) && this.#schedule(conv);
      this.#paused.set(conv, setTimeout(resume, retryWaitMs(error, error.retry ? 1 : Infinity, Math.random)));
    }
  }

  // -- one conversation -------------------------------------------------------

  async #servePage(conv) {
    const { hello } = this.client;
    const { entries, more } = await this.#readPage(conv);
    for (const entry of entries) {
      if (!this.#isRunning) return;
      if (!this.#slotHolders.has(conv)) return this.#schedule(conv);
      await this.#handle(entry);
      this.#attempts.delete(conv);
      this.#unsaved.set(conv, { seq: entry.seq, id: entry.id });
      // After a reconnect, the server may have been restored from a backup, so `#readPage` must verify the position.
      if (this.client.hello !== hello) return this.#schedule(conv);
      this.#saveSoon(conv);
    }
    if (more) this.#schedule(conv);
  }

  /** Reads the next unhandled entries. */
  async #readPage(conv) {
    const readAfter = after => this.client.history(conv, { after, limit: PAGE, entries: true, linearizable: true });
    const last = this.#unsaved.get(conv);
    const { read } = await this.client.request("conv.info", { conv });
    if (last?.seq > read) {
      const { messages, more } = await readAfter(last.seq - 1);
      if (messages[0]?.id === last.id) {
        this.#saveSoon(conv);
        return { entries: messages.slice(1), more };
      }
    }
    this.#unsaved.delete(conv);
    const { messages, more } = await readAfter(read);
    return { entries: messages, more };
  }

  /** Saves the position in the background, because the server delays the receipts of a busy group for up to 2 s. */
  #saveSoon(conv) {
    const position = this.#unsaved.get(conv);
    if (!position || this.#saving.has(conv)) return;
    const task = this.client.request("mark.read", { conv, seq: position.seq }).then(
      () => {
        this.#saving.delete(conv);
        return this.#unsaved.get(conv) !== position && this.#saveSoon(conv);
      },
      error => {
        this.#saving.delete(conv);
        this.#retryLater(conv, error);
      },
    );
    this.#saving.set(conv, task);
    return task;
  }

  /** Returns the message that the handlers of an entry receive, or nothing if the entry is skipped. */
  async #findMessage(entry) {
    const { conv, seq, ev, target, from } = entry;
    const { me } = this.client;
    const isNew = message => message?.body && message.from !== me && !message.imported;
    if (!ev) return !entry.stream && isNew(entry) && entry;
    if (ev !== "message.closed" && ev !== "message.acted") return;
    const [message] = (await this.client.getMessages(conv, [target], { seen: seq })).messages;
    // Any member could post buttons with the bot's button ids, so only clicks on the bot's own messages count.
    return (ev === "message.acted" ? message?.from === me && from !== me : isNew(message)) && message;
  }

  /** Whether another Bot sent the message as a reply. Two bots would answer each other's replies indefinitely. */
  async #isBotReply({ from, cid }) {
    if (from === this.client.me || !cid?.startsWith(REPLY_PREFIX)) return false;
    // Check the author too, because a user could choose such a `cid` to evade a moderation bot.
    const { profiles } = await this.client.request("profile.get", { users: [from] });
    return profiles.some(profile => profile.bot);
  }

  /** Tells the conversation that a click was not handled. */
  async #notify(message, click, key, text) {
    try {
      await new Replies(this.client, message, `${REPLY_PREFIX}${click.id}-${key}`).reply(text);
    } catch (error) {
      this.#report(error, click);
    }
  }

  /** Runs an entry's handlers. Throws if they must run again. */
  async #handle(entry) {
    const message = await this.#findMessage(entry);
    if (!message || (await this.#isBotReply(message))) return;
    const click = entry.ev === "message.acted" ? entry : undefined;
    const body = click?.once ? approvedBodyOf(message) : message.body;
    const text = bodyTextOf({ body });
    for (const [index, handler] of this.#handlers[click ? "click" : "message"].entries()) {
      // This notice has the key of the handler's first reply, so it is not sent if an earlier run has replied.
      if (click?.once && !body) return this.#notify(message, click, index, GONE_TEXT);
      const { reply, stream, settle } = new Replies(this.client, message, `${REPLY_PREFIX}${entry.id}-${index}`);
      const warning = setTimeout(() => this.#noteSlowHandler(entry), SLOW_MS);
      warning.unref?.(); // do not keep a stopped bot's process alive
      try {
        await handler({ message: { ...message, ...(body && { body }) }, text, reply, stream, ...(click && { click }) });
        const [error] = await settle();
        if (error) throw error;
      } catch (error) {
        this.#report(error, entry);
        await settle();
        if (error instanceof CaucusError && error.retry) {
          const attempts = (this.#attempts.get(entry.conv) ?? 0) + 1;
          this.#attempts.set(entry.conv, attempts);
          if (attempts < ATTEMPTS_MAX) throw error;
        }
        if (click) await this.#notify(message, click, "failed", FAILED_TEXT);
      } finally {
        clearTimeout(warning);
      }
    }
  }
}
