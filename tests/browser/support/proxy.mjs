// A reverse proxy that serves the node under a path prefix, like nginx with `location /chat/ {
// proxy_pass http://node/; }`.

import { once } from "node:events";
import { createServer, request } from "node:http";
import { connect } from "node:net";

export class ReverseProxy {
  /** Paths that were requested outside the prefix. */
  strays = [];
  #server;
  #port = 0;
  #sockets = new Set();

  /** `directory` is a path such as "/chat/". Like nginx by default, a proxy with `dropsUpgrade` forwards
   * WebSocket handshakes as plain requests, and one with `host` replaces that header. `prelude` is code
   * that the proxy prepends to the web client's main script. */
  static async start(node, directory, { dropsUpgrade = false, host, prelude } = {}) {
    const proxy = new ReverseProxy();
    proxy.#server = createServer((asked, response) => {
      const path = proxy.#innerPath(asked.url, directory);
      if (path === null) return response.writeHead(404).end();
      const hasPrelude = prelude && /^\/app-\w+\.js$/.test(path);
      if (hasPrelude) delete asked.headers["accept-encoding"];
      asked.pipe(
        request(
          {
            host: "127.0.0.1",
            port: node.port,
            path,
            method: asked.method,
            headers: { ...asked.headers, ...(host && { host }), ...(dropsUpgrade && { connection: "close" }) },
          },
          reply => {
            if (hasPrelude) delete reply.headers["content-length"];
            response.writeHead(reply.statusCode, reply.headers);
            if (hasPrelude) response.write(prelude);
            reply.pipe(response);
          },
        ).on("error", () => response.destroy()),
      );
    });
    proxy.#server.on("connection", socket => proxy.#keep(socket));
    if (!dropsUpgrade)
      proxy.#server.on("upgrade", (asked, socket, head) => proxy.#upgrade(node, directory, asked, socket, head));
    await proxy.listen();
    proxy.url = `http://127.0.0.1:${proxy.#port}${directory}`;
    return proxy;
  }

  /** After `stop`, listens on the same port again. */
  async listen() {
    await once(this.#server.listen(this.#port, "127.0.0.1"), "listening");
    this.#port = this.#server.address().port;
  }

  /** Delays all data to the connected clients until the returned function is called. */
  holdResponses() {
    const held = [...this.#sockets].filter(socket => socket.localPort === this.#port);
    for (const socket of held) socket.cork();
    return () => held.forEach(socket => socket.uncork());
  }

  async stop() {
    const gone = once(this.#server, "close");
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
    await gone;
  }

  #innerPath(url, directory) {
    if (url.startsWith(directory)) return url.slice(directory.length - 1);
    this.strays.push(url);
    return null;
  }

  #keep(socket) {
    this.#sockets.add(socket);
    socket.on("error", () => {}); // a `close` event follows
    socket.on("close", () => this.#sockets.delete(socket));
  }

  #upgrade(node, directory, asked, outer, head) {
    const path = this.#innerPath(asked.url, directory);
    if (path === null) return outer.destroy();
    const inner = connect(node.port, "127.0.0.1");
    this.#keep(inner);
    inner.on("close", () => outer.destroy());
    outer.on("close", () => inner.destroy());
    const fields = asked.rawHeaders.map((text, i) => text + (i % 2 ? "\r\n" : ": ")).join("");
    inner.write(`GET ${path} HTTP/1.1\r\n${fields}\r\n`);
    inner.write(head);
    outer.pipe(inner).pipe(outer);
  }
}
