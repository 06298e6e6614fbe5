// Receives push notifications, both as a webhook and as a browser's push
// service. Decrypts them as a browser would (RFC 8291, RFC 8292), with nothing
// but Node's crypto module.
import assert from "node:assert/strict";
import {
  createDecipheriv,
  createECDH,
  createHmac,
  createPublicKey,
  hkdfSync,
  randomBytes,
  timingSafeEqual,
  verify,
} from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { checkOutbound } from "./contract/contract.mjs";
import { until } from "./wait.mjs";

const secret = "a secret of a webhook";

export class Receiver {
  #server;
  #keys = createECDH("prime256v1");
  #auth = randomBytes(16);

  /// All requests, oldest first: { path, status, notification }. `notification` is the content.
  got = [];
  /// Determines the response: (path) => an HTTP status, or a promise of one.
  respond = () => 201;
  /// The node's time, against which signatures are checked.
  now = Date.now;

  static async start(port = 0) {
    const receiver = new Receiver();
    receiver.#keys.generateKeys();
    receiver.#server = createServer((request, response) => receiver.#take(request, response));
    receiver.#server.listen(port, "127.0.0.1");
    await once(receiver.#server, "listening");
    return receiver;
  }

  get url() {
    return `http://127.0.0.1:${this.#server.address().port}`;
  }

  /// The fields of push.register for a webhook; `browser` has those for Web
  /// Push.
  webhook(device = "hook") {
    return { device, kind: "webhook", url: `${this.url}/${device}`, secret };
  }
  browser(device = "web") {
    return {
      device,
      kind: "webpush",
      url: `${this.url}/${device}`,
      p256dh: this.#keys.getPublicKey("base64url"),
      auth: this.#auth.toString("base64url"),
    };
  }

  /// Returns the notifications for one device that this receiver accepted.
  taken(device = "hook") {
    return this.got.filter(one => one.path === `/${device}` && one.status < 300).map(one => one.notification);
  }

  /// Returns the first notification that matches the predicate `fits`. Waits if there is none yet.
  hears(what, fits, device = "hook") {
    return until(
      () => `${what}; it got ${JSON.stringify(this.got)}`,
      () => this.taken(device).find(fits),
    );
  }

  async stop() {
    this.#server.closeAllConnections();
    this.#server.close();
    await once(this.#server, "close");
  }

  async #take(request, response) {
    const parts = [];
    for await (const part of request) parts.push(part);
    const body = Buffer.concat(parts);
    let notification;
    try {
      assert.equal(request.method, "POST");
      const { headers } = request;
      const isWebPush = headers["content-encoding"] === "aes128gcm";
      notification = isWebPush ? this.#open(headers, body) : this.#check(headers, body);
      checkOutbound("push.notification", notification, isWebPush ? undefined : headers);
    } catch (error) {
      notification = { fault: String(error) }; // shown by a test that waits for a notification
    }
    const entry = { path: request.url, status: 0, notification };
    this.got.push(entry);
    entry.status = notification.fault ? 400 : await this.respond(request.url);
    response.writeHead(entry.status).end();
  }

  /// Checks a webhook's signature and returns the content.
  #check(headers, body) {
    const [, time, sum] = /^t=(\d+),v1=([0-9a-f]{64})$/.exec(headers["caucus-signature"]);
    assert(Math.abs(this.now() / 1000 - time) < 60);
    const wanted = createHmac("sha256", secret).update(`${time}.`).update(body);
    assert(timingSafeEqual(wanted.digest(), Buffer.from(sum, "hex")));
    return JSON.parse(body);
  }

  #open(headers, body) {
    this.vapid = vapidOf(headers.authorization, this.url, this.now() / 1000);
    assert(Number(headers.ttl) > 0);
    assert(/^[\w-]{1,32}$/.test(headers.topic));
    const salt = body.subarray(0, 16);
    const size = body[20];
    const sender = body.subarray(21, 21 + size);
    const sealed = body.subarray(21 + size);
    const info = Buffer.concat([Buffer.from("WebPush: info\0"), this.#keys.getPublicKey(), sender]);
    const start = hkdfSync("sha256", this.#keys.computeSecret(sender), this.#auth, info, 32);
    const part = (name, length) => Buffer.from(hkdfSync("sha256", start, salt, `Content-Encoding: ${name}\0`, length));
    const cipher = createDecipheriv("aes-128-gcm", part("aes128gcm", 16), part("nonce", 12));
    cipher.setAuthTag(sealed.subarray(-16));
    const text = Buffer.concat([cipher.update(sealed.subarray(0, -16)), cipher.final()]);
    assert.equal(text.at(-1), 2); // the padding delimiter of the last record
    return JSON.parse(text.subarray(0, -1));
  }
}

/// Checks an `Authorization` header. Returns the public key in base64url.
function vapidOf(header, origin, nowS) {
  const [, head, claims, signature, key] = /^vapid t=([\w-]+)\.([\w-]+)\.([\w-]+), k=([\w-]+)$/.exec(header);
  const point = Buffer.from(key, "base64url");
  const jwk = {
    kty: "EC",
    crv: "P-256",
    x: point.subarray(1, 33).toString("base64url"),
    y: point.subarray(33).toString("base64url"),
  };
  assert(
    verify(
      "sha256",
      Buffer.from(`${head}.${claims}`),
      {
        key: createPublicKey({ key: jwk, format: "jwk" }),
        dsaEncoding: "ieee-p1363",
      },
      Buffer.from(signature, "base64url"),
    ),
  );
  const said = JSON.parse(Buffer.from(claims, "base64url"));
  assert.equal(said.aud, origin);
  assert(said.exp > nowS && said.exp < nowS + 86400);
  return key;
}
