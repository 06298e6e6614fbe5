// Somebody with an address of their own, who comes directly or through a proxy.
import { once } from "node:events";
import http from "node:http";
import net from "node:net";
import { buffer } from "node:stream/consumers";
import { Client } from "../lib/client.mjs";

/// All other addresses of loopback are then ordinary clients.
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

  /// With `isProxied`, the node sees what Caddy sends: a connection from the proxy
  /// for each request under way, whose body is passed on as it arrives.
  constructor(node, address, isProxied = true) {
    this.#node = node;
    this.#headers = isProxied ? { "x-forwarded-for": address } : {};
    this.#agent = new http.Agent({ keepAlive: true, localAddress: isProxied ? "127.0.0.1" : address });
  }

  /// Returns a request without an end. Its `answer()` is { status, headers, text },
  /// with the status 0 if the node has cut the connection.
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
    request.answer = async () => {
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
      .answer();
  }

  /// Sends a head that promises `length` bytes, and one byte once the node wants
  /// them. Resolves then with the request, or with null after a refusal.
  stall(method, path, length, headers) {
    const request = this.begin(method, path, { ...headers, "content-length": length, expect: "100-continue" });
    return new Promise(resolve => {
      request.on("continue", () => request.write(" ", () => resolve(request)));
      request.head.then(() => resolve(null));
    });
  }

  /// A WebSocket with a session, if there is a token.
  async connect(token) {
    const client = await Client.connect({ ws: this.#node.ws, tls: { agent: this.#agent } }, { headers: this.#headers });
    this.#clients.push(client);
    if (token) await client.ask("hello", { token });
    return client;
  }

  /// The TCP socket of a WebSocket, for bytes that no client would send. Null after a refusal.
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

  /// Sends a request line and `rest` as they are. Resolves with the status, or 0 without an answer.
  askRaw(line, rest) {
    const socket = this.#keep(
      net.connect({ host: "127.0.0.1", port: this.#node.port, localAddress: this.#agent.options.localAddress }),
    );
    const headers = Object.entries(this.#headers).map(([name, value]) => `${name}: ${value}\r\n`);
    socket.write(`${line} HTTP/1.1\r\nHost: x\r\n${headers.join("")}${rest}`);
    return new Promise(resolve =>
      socket.on("close", () => resolve(0)).once("data", answer => resolve(Number(String(answer).split(" ")[1]))),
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
