// A WebSocket proxy between one client and a real node. Scenarios use it to inject faults.
import { once } from "node:events";
import WebSocket, { WebSocketServer } from "ws";
import { longMs, within } from "../lib/wait.mjs";

const itemsOf = data => [JSON.parse(data)].flat();

export class FaultProxy {
  /// Each connection as {at, commands, pending, client, upstream}. `at` is its start, from `performance.now`.
  connections = [];
  /// The time of each connection attempt that was rejected because of `isDown`.
  rejections = [];
  isDown = false;
  /// Whether the client has exceeded the limits of a WebSocket message.
  sawOversized = false;
  /// Returns the command to forward to the node, or a falsy value to drop it.
  onCommand;
  /// Each returns the object or array to forward to the client, or a falsy value to drop it.
  onEvent;
  onResponse;
  #server;

  async listen(node) {
    this.heal();
    // Connect to the node first, so that no command has to be buffered.
    const verifyClient = ({ req }, decide) => {
      if (this.isDown) {
        this.rejections.push(performance.now());
        return decide(false, 503);
      }
      req.upstream = new WebSocket(node.ws).on("error", () => req.destroy());
      req.upstream.on("open", () => decide(!this.isDown, 503));
    };
    const handleProtocols = () => "caucus.v1.json";
    this.#server = new WebSocketServer({ host: "127.0.0.1", port: 0, verifyClient, handleProtocols });
    this.#server.on("connection", (client, { upstream }) => this.#relay(client, upstream));
    await once(this.#server, "listening");
  }

  get url() {
    return `ws://127.0.0.1:${this.#server.address().port}/ws`;
  }

  /// The client's side of the latest connection.
  get socket() {
    return this.connections.at(-1).client;
  }

  /// The commands with this `op` that the client has sent, including dropped commands.
  commands(op) {
    return this.connections.flatMap(({ commands }) => commands).filter(command => command.op === op);
  }

  /// Whether the client has received a response to every command on the latest connection.
  async isIdle() {
    const { client, pending } = this.connections.at(-1);
    if (pending.size > 0) return false;
    client.ping();
    await within(longMs, "a pong", once(client, "pong"));
    return pending.size === 0;
  }

  /// Stops dropping and changing traffic.
  heal() {
    this.onCommand = this.onEvent = this.onResponse = item => item;
  }

  /// Sends an object or an array to the client.
  inject(frame) {
    this.socket.send(JSON.stringify(frame));
  }

  /// Responds to the next `op` command with an error instead of forwarding it.
  rejectNext(op, err) {
    this.onCommand = command => {
      if (command.op !== op) return command;
      this.heal();
      this.inject({ re: command.rid, err: { text: "injected", retry_after_ms: 0, ...err } });
    };
  }

  /// Drops all connections without a close frame.
  cut() {
    for (const { client } of this.connections) client.terminate();
  }

  /// Leaves the latest connection open, but passes no more traffic, not even pings.
  freeze() {
    const { client, upstream } = this.connections.at(-1);
    client.pause();
    for (const name of ["message", "ping", "close"]) upstream.removeAllListeners(name);
  }

  close() {
    this.cut();
    this.#server.close();
  }

  #relay(client, upstream) {
    const commands = [];
    const pending = new Map(); // rid -> command
    this.connections.push({ at: performance.now(), commands, pending, client, upstream });
    client.on("message", data => {
      const items = itemsOf(data);
      this.sawOversized ||= data.length > 64 * 1024 || items.length > 64;
      commands.push(...items);
      for (const command of items) if ("rid" in command) pending.set(command.rid, command);
      const forwarded = items.map(command => this.onCommand(command)).filter(Boolean);
      if (forwarded.length > 0) upstream.send(JSON.stringify(forwarded));
    });
    upstream.on("message", data => {
      for (const item of itemsOf(data)) {
        if (client.readyState !== WebSocket.OPEN) return;
        const command = pending.get(item.re) ?? {};
        pending.delete(item.re);
        const forwarded = item.ev ? this.onEvent(item) : this.onResponse(item, command);
        if (forwarded) client.send(JSON.stringify(forwarded));
      }
    });
    upstream.on("ping", () => client.ping());
    upstream.on("close", code => ([1005, 1006].includes(code) ? client.terminate() : client.close(code)));
    client.on("close", () => upstream.terminate());
    client.on("error", () => {}); // a `close` event follows
  }
}
