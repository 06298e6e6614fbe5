// A client that fails over to another node when its node is gone, as
// docs/reference/protocol/sync.md ("Resuming") demands.
import { Client, Gone, Rejected } from "../client.mjs";
import { Late, rest } from "../wait.mjs";

const moveOn = new Set(["unavailable", "shutting_down", "timeout"]);

export class Roamer {
  #nodes;
  #next;
  #client = null;
  #opening = null;
  #over = false;
  #told = null; // the latest `goaway` event (a redirect to another node) that is not yet acted on

  /// All errors that nodes returned, even if a retry succeeded: [{ op, code }].
  rejections = [];
  /// [{ at, node, url, delay_ms }]: each `goaway` event (a request to reconnect elsewhere), with the
  /// node that sent it.
  goaways = [];
  /// The nodes that the client has been connected to, in order.
  visited = [];

  /// `nodes()` returns the nodes to try, beginning with number `first`. If a command gets no
  /// response within `patience` ms, the client drops the connection.
  constructor(account, nodes, { first = 0, patience = 5000 } = {}) {
    this.account = account;
    this.#nodes = nodes;
    this.#next = first;
    this.patience = patience;
  }

  /// Returns the connected client, reconnecting if necessary. Stops reconnecting once `close` is called.
  async client() {
    if (this.#client && !this.#client.closed) return this.#client;
    this.#opening ??= this.#open().finally(() => (this.#opening = null));
    return this.#opening;
  }

  async #open() {
    while (!this.#over) {
      const node = await this.#where();
      try {
        this.#client = await Client.open(node, this.account, {}, this.patience);
        this.visited.push(node);
        this.#heed(node, this.#client);
        return this.#client;
      } catch (error) {
        if (error instanceof Rejected && !error.retry) throw error;
        // Increase the timeout, or no attempt would ever succeed on a consistently slow machine.
        if (error instanceof Late) this.patience = Math.min(2 * this.patience, 20000);
        await rest(20); // the node is down, so try the next one
      }
    }
    throw new Gone("the client is closed");
  }

  /// Picks the node to connect to: the target of the last `goaway`, after its delay, or else the
  /// next node in the list.
  async #where() {
    const nodes = this.#nodes();
    const told = this.#told;
    this.#told = null;
    if (told) await rest(told.delay_ms);
    return nodes.find(node => node.http === told?.url) ?? nodes[this.#next++ % nodes.length];
  }

  /// Records the `goaway` event with which a node redirects the client before closing the socket.
  #heed(node, client) {
    client
      .when("a goaway", () => client.goaway, 3600000)
      // The rejection is ignored: it only means that the socket closed without a `goaway` event.
      .then(
        ({ url, delay_ms }) => {
          this.#told = url ? { url, delay_ms } : null;
          this.goaways.push({ at: performance.now(), node, url, delay_ms });
        },
        () => {},
      );
  }

  /// Retries a command until the response is not a retryable error. This is safe because `msg.send`
  /// has an idempotency key and the other commands are idempotent. Calls `tried()` before each
  /// attempt.
  async ask(op, fields, { tried, ms = 60000 } = {}) {
    for (const end = Date.now() + ms; ; ) {
      const client = await this.client();
      tried?.();
      try {
        return await client.ask(op, fields, this.patience);
      } catch (error) {
        if (Date.now() > end) throw error;
        if (error instanceof Rejected) {
          this.rejections.push({ op, code: error.code });
          if (!error.retry) throw error;
          if (moveOn.has(error.code)) client.terminate();
          await rest(error.retryAfterMs || 20);
        } else if (error instanceof Late) {
          client.terminate();
        } else if (!(error instanceof Gone)) {
          throw error;
        }
      }
    }
  }

  close() {
    this.#over = true;
    this.#client?.terminate();
  }
}
