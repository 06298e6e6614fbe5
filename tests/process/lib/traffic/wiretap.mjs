// A TCP proxy that records what a node receives on its cluster port. Without TLS, cluster links
// carry client frames as plain JSON.
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { freePort } from "../node.mjs";

export class Wiretap {
  #server = createServer({ noDelay: true }, peer => this.#accept(peer));
  #received = new Map(); // socket -> its chunks since the last `take`

  /// Other nodes connect to `address`, and the node must listen at `target`.
  static async start() {
    const tap = new Wiretap();
    const port = await freePort();
    tap.address = `127.0.0.1:${port}`;
    tap.target = `127.0.0.1:${await freePort()}`;
    await once(tap.#server.listen(port, "127.0.0.1"), "listening");
    return tap;
  }

  #accept(peer) {
    const [host, port] = this.target.split(":");
    const node = connect({ host, port, noDelay: true });
    const chunks = [];
    this.#received.set(peer, chunks);
    peer.on("data", chunk => chunks.push(chunk));
    for (const [from, to] of [
      [peer, node],
      [node, peer],
    ]) {
      from.pipe(to);
      from.on("error", () => {}); // a `close` event follows
      from.on("close", () => to.destroy());
    }
  }

  /// Returns the bytes that have arrived since the last call, as Latin-1 text.
  take() {
    return [...this.#received.values()].map(chunks => Buffer.concat(chunks.splice(0)).toString("latin1")).join("\n");
  }

  stop() {
    for (const peer of this.#received.keys()) peer.destroy();
    this.#server.close();
  }
}
