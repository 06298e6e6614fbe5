// A WebSocket test client, built on the npm package `ws`. It follows docs/reference/protocol.md and
// shares no code with clients/.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { decode, encode } from "cborg";
import WebSocket from "ws";
import { broken, closeFault, commandFault, serverFault } from "./contract/contract.mjs";
import { longMs, parallel, within } from "./wait.mjs";

/// Thrown when the node rejects a command.
export class Rejected extends Error {
  constructor(op, err) {
    super(`${op}: ${err.code}: ${err.text}`);
    this.code = err.code;
    this.reason = err.reason;
    this.retry = err.retry;
    this.retryAfterMs = err.retry_after_ms ?? 0;
  }
}

/// The socket closed before the response arrived, so the result of the command is unknown.
export class Gone extends Error {}

export class Client {
  #socket;
  #cbor = false; // whether frames are CBOR instead of JSON
  #asked = new Map(); // rid -> { op, fault, resolve, reject }
  #waiting = new Set(); // functions to call after each frame
  #nextRid = 1;
  #broken = null; // the first violation of docs/reference/asyncapi.yaml

  /// Every event, and every error without a request id (`rid`), in the order of arrival.
  events = [];
  /// The node's response to `hello`.
  session = null;
  /// The `goaway` event, if the node has sent one.
  goaway = null;
  /// { code, reason } once the socket has closed.
  closed = null;

  /// Connects within `ms`, but does not send `hello`.
  static async connect(node, { protocol = "caucus.v1.json", headers, ms = longMs } = {}) {
    const client = new Client();
    const socket = new WebSocket(node.ws, protocol ? [protocol] : [], {
      ...node.tls, // undefined without TLS
      perMessageDeflate: false,
      // Use a zero mask, because WebSocket masking is slow in JavaScript. The browser tests cover
      // real masks.
      generateMask: mask => mask.fill(0),
      headers,
    });
    client.#socket = socket;
    client.#cbor = protocol === "caucus.v1.cbor";
    socket.on("message", (data, binary) => client.#frame(data, binary));
    socket.on("close", (code, reason) => client.#close(code, String(reason)));
    socket.on("error", () => {}); // a `close` event follows
    try {
      await within(
        ms,
        "a WebSocket to open",
        new Promise((ok, fail) => {
          socket.once("open", ok);
          socket.once("error", fail);
        }),
      );
    } catch (error) {
      socket.terminate();
      throw error;
    }
    return client;
  }

  /// Connects and sends `hello`, each within `ms`. Returns an authenticated client.
  static async open(node, account, hello = {}, ms = longMs, protocol = undefined) {
    const client = await Client.connect(node, { ms, protocol });
    try {
      client.session = await client.ask("hello", { token: account.token, device: "test", ...hello }, ms);
    } catch (error) {
      client.terminate();
      throw error;
    }
    assert.equal(client.session.user, account.user);
    return client;
  }

  get user() {
    return this.session.user;
  }

  /// Sends a command. Returns the `ok` part of the response, or throws Rejected or Gone. If
  /// asyncapi.yaml forbids the command, the node must reject it.
  ask(op, fields = {}, ms = longMs) {
    const command = { op, rid: this.#nextRid, ...fields };
    const response = this.#expectResponse(command, ms);
    this.#write(command);
    return response;
  }

  /// Like `ask`, for several commands in one frame. Returns a promise for each.
  askTogether(commands) {
    const frame = commands.map((command, i) => ({ rid: this.#nextRid + i, ...command }));
    const responses = frame.map(command => this.#expectResponse(command, longMs));
    this.#write(frame);
    return responses;
  }

  #expectResponse(command, ms) {
    const { op } = command;
    const rid = this.#nextRid++;
    return within(
      ms,
      `an answer to ${op}`,
      new Promise((resolve, reject) => {
        if (this.#broken) return reject(this.#broken);
        if (this.closed) return reject(new Gone(`${op}: the socket has ended`));
        this.#asked.set(rid, { op, fault: commandFault(command), resolve, reject });
      }),
    );
  }

  #write(frame) {
    if (!this.#broken && !this.closed) this.#socket.send(this.#cbor ? encode(frame) : JSON.stringify(frame));
  }

  /// Sends a command that the node must reject. Returns the error code.
  async rejection(op, fields = {}) {
    try {
      const ok = await this.ask(op, fields);
      assert.fail(`${op} was not refused: ${JSON.stringify(ok)}`);
    } catch (error) {
      if (error instanceof Rejected) return error.code;
      throw error;
    }
  }

  /// Sends text or bytes without validating them against the protocol schema.
  raw(data, options) {
    this.#socket.send(data, options);
  }

  send(conv, text, more = {}) {
    return this.ask("msg.send", { conv, cid: more.cid ?? randomUUID(), body: { text }, ...more });
  }

  /// Sends `count` messages, at most 100 at a time because of the node's limit. `text` makes a
  /// message's text from its number. Returns the responses.
  sendMany(conv, count, text) {
    return parallel(
      Array.from({ length: count }, (_, i) => i),
      100,
      i => this.send(conv, text(i)),
    );
  }

  /// Resolves as soon as `probe` returns something truthy. Calls it now and
  /// after every frame.
  when(what, probe, ms = longMs) {
    const arrival = new Promise((resolve, reject) => {
      const look = () => {
        let found;
        try {
          if (this.#broken) throw this.#broken;
          found = probe();
        } catch (error) {
          this.#waiting.delete(look);
          return reject(error);
        }
        if (!found && !this.closed) return;
        this.#waiting.delete(look);
        if (found) resolve(found);
        else reject(new Gone(`closed ${this.closed.code} before: ${what}`));
      };
      this.#waiting.add(look);
      look();
    });
    return within(ms, what, arrival);
  }

  /// Returns the first event for which `fits` is true. Waits if there is none
  /// yet.
  event(what, fits, ms) {
    return this.when(what, () => this.events.find(fits), ms);
  }

  /// The message events of a conversation that have arrived so far.
  messages(conv) {
    return this.events.filter(e => e.ev === "message" && e.conv === conv);
  }

  /// Waits until `count` message events of a conversation have arrived.
  async hears(conv, count, ms) {
    await this.when(`${count} messages of ${conv}`, () => this.messages(conv).length >= count, ms);
    return this.messages(conv);
  }

  /// Waits until the socket closes. Returns { code, reason }.
  end(ms = longMs) {
    return this.when("the socket to end", () => this.closed, ms);
  }

  /// Closes the connection properly, with code 1000.
  async close() {
    this.#socket.close(1000);
    await this.end();
  }

  /// Stops reading from the socket until `resume`.
  pause() {
    this.#socket.pause();
  }
  resume() {
    this.#socket.resume();
  }

  /// Drops the connection without a close frame.
  terminate() {
    this.#socket.terminate();
  }

  #frame(data, binary) {
    assert.equal(binary, this.#cbor, "a frame of the other subprotocol");
    const frame = binary ? decode(data, { strict: true, strictUtf8: true }) : JSON.parse(data.toString());
    for (const item of Array.isArray(frame) ? frame : [frame]) {
      const asked = this.#asked.get(item.re);
      this.#check(item, asked);
      if (item.ev === "goaway") this.goaway = item;
      if (item.ev !== undefined) {
        this.events.push(item);
      } else if (asked) {
        this.#asked.delete(item.re);
        if (item.err) asked.reject(new Rejected(asked.op, item.err));
        else asked.resolve(item.ok);
      } else {
        this.events.push(item); // the response to a command that was sent with `raw`
      }
    }
    this.#changed();
  }

  /// Validates a response or event against asyncapi.yaml. After a violation, every wait on this client fails.
  #check(item, asked) {
    const fault =
      serverFault(item, asked?.op) ??
      (item.ok && asked?.fault && `taken, but wrong: ${asked.fault}`) ??
      (item.err?.code === "unknown_op" &&
        asked &&
        !asked.fault &&
        (this.session?.commands ?? [asked.op]).includes(asked.op) &&
        `${asked.op} is written down, but unknown to the node`);
    if (fault) this.#break(fault);
  }

  #break(fault) {
    this.#broken ??= broken(fault);
    for (const { reject } of this.#asked.values()) reject(this.#broken);
  }

  #close(code, reason) {
    this.closed = { code, reason };
    const fault = closeFault(code);
    if (fault) this.#break(fault);
    for (const { op, reject } of this.#asked.values()) reject(new Gone(`${op}: closed with ${code} ${reason}`));
    this.#asked.clear();
    this.#changed();
  }

  #changed() {
    for (const look of [...this.#waiting]) look();
  }
}
