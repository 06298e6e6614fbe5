// A reverse proxy that serves the node under a path prefix, like nginx with `location /chat/ {
// proxy_pass http://node/; }`.

import { once } from "node:events";
import { createServer, request } from "node:http";
import { connect } from "node:net";

export class ReverseProxy {
  /** Paths that were requested outside the prefix. */
  strays = [];
  #server;
  #sockets = new Set();

  /** `folder` is a path such as "/chat/". Like nginx by default, a proxy with `dropsUpgrade` forwards
   * WebSocket handshakes as plain requests, and one with `host` replaces that header. */
  static async start(node, folder, { dropsUpgrade = false, host } = {}) {
    const proxy = new ReverseProxy();
    proxy.#server = createServer((asked, answer) => {
      const path = proxy.#innerPath(asked.url, folder);
      if (path === null) return answer.writeHead(404).end();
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
            answer.writeHead(reply.statusCode, reply.headers);
            reply.pipe(answer);
          },
        ).on("error", () => answer.destroy()),
      );
    });
    proxy.#server.on("connection", socket => proxy.#keep(socket));
    if (!dropsUpgrade)
      proxy.#server.on("upgrade", (asked, socket, head) => proxy.#upgrade(node, folder, asked, socket, head));
    proxy.#server.listen(0, "127.0.0.1");
    await once(proxy.#server, "listening");
    proxy.url = `http://127.0.0.1:${proxy.#server.address().port}${folder}`;
    return proxy;
  }

  async stop() {
    const gone = once(this.#server, "close");
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
    await gone;
  }

  #innerPath(url, folder) {
    if (url.startsWith(folder)) return url.slice(folder.length - 1);
    this.strays.push(url);
    return null;
  }

  #keep(socket) {
    this.#sockets.add(socket);
    socket.on("error", () => {}); // a `close` event follows
    socket.on("close", () => this.#sockets.delete(socket));
  }

  #upgrade(node, folder, asked, outer, head) {
    const path = this.#innerPath(asked.url, folder);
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
