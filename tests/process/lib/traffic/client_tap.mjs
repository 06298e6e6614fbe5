// A WebSocket proxy that records the commands that clients send. It forwards one command at a time,
// so that the order of responses is deterministic.
import { once } from "node:events";
import WebSocket, { WebSocketServer } from "ws";
import { freePort } from "../node.mjs";

const itemsOf = data => [JSON.parse(data)].flat();

export class ClientTap {
  /// { user, commands, isClosed } of each connection so far.
  sessions = [];
  #server;

  /// Starts the proxy. Clients connect to the URL in its `ws` property.
  static async start(node) {
    const tap = new ClientTap();
    const port = await freePort();
    tap.ws = `ws://127.0.0.1:${port}/ws`;
    tap.#server = new WebSocketServer({ host: "127.0.0.1", port });
    tap.#server.on("connection", client => tap.#relay(client, new WebSocket(node.ws, client.protocol)));
    await once(tap.#server, "listening");
    return tap;
  }

  #relay(client, node) {
    const session = { commands: [], isClosed: false, pending: new Map() };
    this.sessions.push(session);
    let turn = new Promise(resolve => node.once("open", resolve));
    client.on("message", data => {
      for (const command of itemsOf(data)) {
        session.commands.push(command);
        const responded = command.rid && new Promise(resolve => session.pending.set(command.rid, resolve));
        turn = turn.then(() => node.send(JSON.stringify(command))).then(() => responded);
      }
    });
    node.on("message", data => {
      for (const { re, ok } of itemsOf(data)) {
        session.pending.get(re)?.();
        session.pending.delete(re);
        session.user ??= ok?.user;
      }
      client.send(String(data));
    });
    for (const [from, to] of [
      [client, node],
      [node, client],
    ]) {
      from.on("error", () => {}); // a `close` event follows
      from.on("close", () => {
        session.isClosed = true;
        to.close();
      });
    }
  }

  /// Returns whether the clients have handled all responses and sent no further commands.
  async isQuiet() {
    const count = () => this.sessions.flatMap(({ commands }) => commands).length;
    const before = count();
    if (this.sessions.some(({ isClosed, pending }) => !isClosed && pending.size > 0)) return false;
    // Ping twice, because the first pong may arrive before the commands that a response triggered.
    for (let round = 0; round < 2; ++round)
      await Promise.all(
        [...this.#server.clients].map(
          client =>
            new Promise(resolve => {
              const end = () => resolve(client.off("pong", end).off("close", end));
              client.on("pong", end).on("close", end).ping();
            }),
        ),
      );
    return count() === before;
  }

  stop() {
    for (const client of this.#server.clients) client.terminate();
    this.#server.close();
  }
}
