// A client that is light enough for ten thousand in one process. It follows one conversation, and
// fetches history only when the protocol requires it.
import { once } from "node:events";
import WebSocket from "ws";
import { longMs, rest } from "../wait.mjs";

const RETRY_MS = 200;
const LOST = { err: { code: "closed", retry: true } };

export class Listener {
  /// The idempotency keys (`cid`) of the conversation's messages, in order.
  cids = [];
  /// The newest seq that came as an event.
  liveSeq = 0;
  isRemoved = false;
  #seq;
  #options;
  #socket;
  #ready;
  #asked = new Map();
  #rid = 0;
  #wanted = 0; // pending history fetches, including the running one; waiting fetches are merged into one
  #isClosed = false;

  /// `pickNode` is called for each connection. Messages with a seq up to `after` are skipped.
  static async open({ token, pickNode, conv, after = 0 }) {
    const listener = new Listener();
    listener.#options = { token, pickNode, conv };
    listener.#seq = after;
    await (listener.#ready = listener.#connect());
    return listener;
  }

  /// Sends a command, and retries after retryable errors, also across reconnects.
  async ask(op, fields) {
    for (const end = Date.now() + longMs; ; await rest(RETRY_MS)) {
      await this.#ready;
      const { ok, err } = await this.#send(op, fields);
      if (ok) return ok;
      if (!err.retry || this.#isClosed || Date.now() > end) throw new Error(`${op}: ${JSON.stringify(err)}`);
    }
  }

  close() {
    this.#isClosed = true;
    this.#socket.terminate();
  }

  async #connect() {
    const { token, pickNode } = this.#options;
    for (const end = Date.now() + longMs; !this.#isClosed; await rest(RETRY_MS)) {
      const socket = (this.#socket = new WebSocket(pickNode().ws, ["caucus.v1.json"], {
        perMessageDeflate: false,
        generateMask: mask => mask.fill(0),
      }));
      const asked = (this.#asked = new Map());
      socket.on("message", data => [JSON.parse(data)].flat().forEach(item => this.#take(item)));
      socket.on("error", () => {}); // a `close` event follows
      socket.on("close", () => asked.forEach(resolve => resolve(LOST)));
      const { err } = await once(socket, "open").then(
        () => this.#send("hello", { token }),
        () => LOST,
      );
      if (!err) return socket.on("close", () => this.#reconnect());
      socket.terminate();
      if (!err.retry || Date.now() > end) throw new Error(`hello: ${JSON.stringify(err)}`);
    }
  }

  #reconnect() {
    this.#ready = rest(Math.random() * 1000).then(() => this.#connect());
    this.#catchUp();
  }

  #send(op, fields) {
    if (this.#socket.readyState !== WebSocket.OPEN) return LOST;
    this.#socket.send(JSON.stringify({ op, rid: ++this.#rid, ...fields }));
    return new Promise(resolve => this.#asked.set(this.#rid, resolve));
  }

  #take(item) {
    const { conv } = this.#options;
    if (item.re !== undefined) {
      this.#asked.get(item.re)?.(item);
      this.#asked.delete(item.re);
    } else if (item.ev === "resync") {
      setTimeout(() => this.#catchUp(), Math.random() * item.within_ms).unref();
    } else if (item.heads?.[conv] > this.#seq) {
      this.#catchUp();
    } else if (item.conv === conv && item.seq) {
      this.liveSeq = item.seq;
      this.#add(item);
      if (item.seq > this.#seq) this.#catchUp();
    } else if (item.conv === conv && item.ev === "conv.removed") {
      this.isRemoved = true;
    }
  }

  #add({ seq, cid }) {
    if (seq !== this.#seq + 1) return;
    this.#seq = seq;
    if (cid) this.cids.push(cid);
  }

  async #catchUp() {
    const { conv } = this.#options;
    if (!conv || this.#wanted++ > 0) return;
    for (; this.#wanted > 0; --this.#wanted) {
      this.#wanted = 1;
      // Ignore a permanent error: the test notices the missing messages in `cids`.
      const page = await this.ask("msg.history", { conv, after: this.#seq }).catch(() => null);
      page?.messages.forEach(entry => this.#add(entry));
      if (page?.more) ++this.#wanted;
    }
  }
}
