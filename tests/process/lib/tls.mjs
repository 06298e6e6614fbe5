// Nodes with TLS on the client port.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { request } from "node:https";
import { join } from "node:path";
import { connect } from "node:tls";
import { issueCertificate } from "./certs.mjs";
import { Node } from "./node.mjs";
import { adminToken } from "./token.mjs";
import { longMs, within } from "./wait.mjs";

/// Creates a CA in `dir`, and a certificate from it for 127.0.0.1. Returns the
/// node's arguments for the certificate, and the CA.
export function makeCertificate(dir, name) {
  issueCertificate(dir, name);
  return {
    args: ["--client-tls-cert", join(dir, `${name}.pem`), "--client-tls-key", join(dir, `${name}.key`)],
    ca: readFileSync(join(dir, "ca.pem")),
  };
}

/// A Node that clients reach over TLS.
export class TlsNode extends Node {
  constructor(options) {
    super(options);
    this.tls = { ca: options.ca };
  }

  static async start(options) {
    const node = new TlsNode(options);
    await node.up();
    return node;
  }

  get http() {
    return `https://${this.host}:${this.port}`;
  }
  get ws() {
    return `wss://${this.host}:${this.port}/ws`;
  }

  async readiness() {
    return (await this.get("/readyz")).body;
  }

  get(path) {
    return this.#exchange("GET", path);
  }
  async metrics() {
    const headers = { authorization: `Bearer ${adminToken(this)}` };
    return (await this.#exchange("GET", "/metrics", undefined, headers)).body;
  }
  post(path, body) {
    return this.#exchange("POST", path, typeof body === "string" ? body : JSON.stringify(body));
  }

  async #exchange(method, path, body, headers) {
    const asked = request(this.http + path, { ...this.tls, method, headers, agent: false, timeout: 5000 });
    asked.end(body);
    const [reply] = await once(asked, "response");
    let text = "";
    for await (const piece of reply) text += piece;
    try {
      return { status: reply.statusCode, body: JSON.parse(text) };
    } catch {
      return { status: reply.statusCode, body: text };
    }
  }

  /// Does a TLS handshake. Returns the certificate's name and the protocol
  /// version.
  async handshake(options = {}) {
    const socket = connect({ host: this.host, port: this.port, ...this.tls, ...options });
    try {
      await within(longMs, "a TLS handshake", once(socket, "secureConnect"));
      return { name: socket.getPeerCertificate().subject.CN, protocol: socket.getProtocol() };
    } finally {
      socket.destroy();
    }
  }
}
