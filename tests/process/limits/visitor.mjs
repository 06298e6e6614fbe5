// A client with its own IP address, which connects directly or through a simulated reverse proxy.
import { once } from "node:events";
import http from "node:http";
import net from "node:net";
import { buffer } from "node:stream/consumers";
import { Client } from "../lib/client.mjs";

/// Node arguments that trust only 127.0.0.1, so that other loopback addresses are rate-limited like
/// ordinary clients.
export const visitorArgs = ["--trusted-proxy", "127.0.0.1", "--unlimited-address", "127.0.0.1"];

/// A client's WebSocket frame. `first` has the opcode, and 0x80 if it ends a message.
export function makeFrame(first, text = "") {
  const length = text.length < 126 ? [0x80 | text.length] : [0xfe, text.length >> 8, text.length & 0xff];
  return Buffer.concat([Buffer.from([first, ...length, 0, 0, 0, 0]), Buffer.from(text)]);
}

export const repeat = (bytes, count) => Buffer.alloc(bytes.length * count, bytes);

export class Visitor {
  #node;
  #headers;
  #agent;
  #clients = [];
  #sockets = [];

  /// With `isProxied`, imitates Caddy: each in-flight request has its own connection from the
  /// proxy, and its body is forwarded without buffering.
  constructor(node, address, isProxied = true) {
    this.#node = node;
    this.#headers = isProxied ? { "x-forwarded-for": address } : {};
    this.#agent = new http.Agent({ keepAlive: true, localAddress: isProxied ? "127.0.0.1" : address });
  }

  /// Starts a request without ending it. The request's `response()` resolves to { status, headers,
  /// text }, with status 0 if the node closed the connection.
  begin(method, path, headers = {}) {
    const request = http.request(this.#node.http + path, {
      method,
      agent: this.#agent,
      headers: { ...this.#headers, ...headers },
    });
    request.head = once(
      request.on("error", () => {}),
      "response",
    ).then(
      ([reply]) => reply,
      () => null,
    );
    request.response = async () => {
      const reply = await request.head;
      return {
        status: reply?.statusCode ?? 0,
        headers: reply?.headers,
        text: reply && String(await buffer(reply).catch(() => "")),
      };
    };
    return request;
  }

  ask(method, path, body, headers) {
    return this.begin(method, path, headers)
      .end(body && JSON.stringify(body))
      .response();
  }

  /// Sends headers that announce `length` bytes, then only one byte after 100 Continue. Resolves to
  /// the stalled request, or to null if the node rejects it.
  stall(method, path, length, headers) {
    const request = this.begin(method, path, { ...headers, "content-length": length, expect: "100-continue" });
    return new Promise(resolve => {
      request.on("continue", () => request.write(" ", () => resolve(request)));
      request.head.then(() => resolve(null));
    });
  }

  /// Opens a WebSocket, and authenticates it if `token` is given.
  async connect(token) {
    const client = await Client.connect({ ws: this.#node.ws, tls: { agent: this.#agent } }, { headers: this.#headers });
    this.#clients.push(client);
    if (token) await client.ask("hello", { token });
    return client;
  }

  /// Upgrades to a WebSocket and returns the raw TCP socket, for sending invalid frames. Returns
  /// null if the node rejects the upgrade.
  upgrade() {
    const request = this.begin("GET", "/ws", {
      connection: "upgrade",
      upgrade: "websocket",
      "sec-websocket-version": 13,
      "sec-websocket-key": "dGhlIHNhbXBsZSBub25jZQ==",
    }).end();
    return new Promise(resolve => {
      request.on("upgrade", (_, socket) => resolve(this.#keep(socket)));
      request.head.then(() => resolve(null));
    });
  }

  /// Sends a request line and `rest` as they are. Resolves with the status, or 0 without a response.
  askRaw(line, rest) {
    const socket = this.#keep(
      net.connect({ host: "127.0.0.1", port: this.#node.port, localAddress: this.#agent.options.localAddress }),
    );
    const headers = Object.entries(this.#headers).map(([name, value]) => `${name}: ${value}\r\n`);
    socket.write(`${line} HTTP/1.1\r\nHost: x\r\n${headers.join("")}${rest}`);
    return new Promise(resolve =>
      socket.on("close", () => resolve(0)).once("data", response => resolve(Number(String(response).split(" ")[1]))),
    );
  }

  #keep(socket) {
    this.#sockets.push(socket);
    return socket.on("error", () => {}).resume();
  }

  leave() {
    for (const socket of this.#sockets) socket.destroy();
    for (const client of this.#clients) client.terminate();
    this.#agent.destroy();
  }
}
