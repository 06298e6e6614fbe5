// Receives webhooks, and checks their signatures as the Standard Webhooks
// specification says.
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { checkOutbound } from "./contract/contract.mjs";
import { until } from "./wait.mjs";

/// Sends a request to the webhook management API. Retries while the Raft group that stores cluster
/// metadata has no leader.
export function askWebhooks(node, token, method, path = "", body = undefined) {
  return until(
    `${method} ${path}`,
    async () => {
      const reply = await fetch(`${node.http}/api/v1/webhooks${path}`, {
        method,
        headers: { authorization: `Bearer ${token}`, "content-type": "application/json" },
        body: body && JSON.stringify(body),
      });
      const found = { status: reply.status, body: await reply.json() };
      return found.status !== 503 && found;
    },
    { pause: 100 },
  );
}

export class WebhookReceiver {
  #server;

  secret; // the webhook's signing secret
  events = []; // the events of accepted requests, in arrival order
  requests = []; // { id, status } of all requests
  faults = [];
  signatures = []; // the signatures of the last request
  /// Returns the HTTP status for a request.
  respond = () => 204;
  /// For a moderation webhook: (request) => a verdict, an HTTP status, or a promise of either.
  decide;

  static async start() {
    const receiver = new WebhookReceiver();
    receiver.#server = createServer((request, response) => receiver.#take(request, response));
    receiver.#server.listen(0, "127.0.0.1");
    await once(receiver.#server, "listening");
    return receiver;
  }

  get url() {
    return `http://127.0.0.1:${this.#server.address().port}/hook`;
  }

  async #take(request, response) {
    const parts = [];
    for await (const part of request) parts.push(part);
    const body = Buffer.concat(parts);
    try {
      this.#check(request, body);
    } catch (error) {
      this.faults.push(String(error));
    }
    if (this.decide) {
      const verdict = await this.decide(JSON.parse(body));
      return response.writeHead(Number(verdict) || 200).end(JSON.stringify(verdict));
    }
    const status = this.respond();
    this.requests.push({ id: request.headers["webhook-id"], status });
    if (status < 300) this.events.push(...JSON.parse(body).events);
    response.writeHead(status).end();
  }

  #check({ method, headers }, body) {
    assert.equal(method, "POST");
    const content = JSON.parse(body);
    checkOutbound(content.events ? "webhook.events" : "check.request", content, headers);
    const id = headers["webhook-id"];
    const time = headers["webhook-timestamp"];
    assert(Math.abs(Date.now() / 1000 - time) < 60);
    const key = Buffer.from(this.secret.slice("whsec_".length), "base64");
    const sum = createHmac("sha256", key).update(`${id}.${time}.`).update(body);
    this.signatures = headers["webhook-signature"].split(" ");
    assert(this.signatures.includes(`v1,${sum.digest("base64")}`));
  }

  async stop() {
    this.#server.closeAllConnections();
    this.#server.close();
    await once(this.#server, "close");
  }
}
