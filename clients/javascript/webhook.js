// Signs and verifies webhook requests as specified at https://www.standardwebhooks.com.

import { CaucusError } from "./client/errors.js";

/** Maximum difference between a request's timestamp and the current time. Limits replay attacks. */
const AGE_S_MAX = 300;
/**
 * Matches a secret of at least 24 bytes, as Standard Webhooks requires. An empty secret would let anyone forge
 * signatures.
 */
const SECRET = /^(?:whsec_)?([A-Za-z0-9+/]{32,}={0,2})$/;

function bytesOf(base64) {
  return Uint8Array.from(atob(base64), letter => letter.charCodeAt(0));
}

/** Imports a secret such as "whsec_MfKQ9r8G..." as an HMAC key. */
function keyOf(secret) {
  const [, base64] = SECRET.exec(String(secret).trim()) ?? [];
  if (!base64)
    throw new TypeError(
      "The webhook's secret is empty or malformed. Only the first `caucus admin webhook add` prints it.",
    );
  return crypto.subtle.importKey("raw", bytesOf(base64), { name: "HMAC", hash: "SHA-256" }, false, ["sign", "verify"]);
}

function signedBytes(id, timestamp, body) {
  if (body && typeof body !== "string" && body.byteLength === undefined)
    throw new TypeError("body must be the raw request body, as a string or bytes, not parsed JSON");
  const text = typeof body === "string" ? body : new TextDecoder().decode(body);
  return new TextEncoder().encode(`${id}.${timestamp}.${text}`);
}

/** Computes the `webhook-signature` header, for testing your webhook receiver. */
export async function signWebhook(secret, { id, timestamp }, body) {
  if ([id, timestamp, body].includes(undefined))
    throw new TypeError("signWebhook needs a secret, {id, timestamp} and a body");
  const signature = await crypto.subtle.sign("HMAC", await keyOf(secret), signedBytes(id, timestamp, body));
  return `v1,${btoa(String.fromCharCode(...new Uint8Array(signature)))}`;
}

/**
 * Verifies a webhook's signature and timestamp, and returns its parsed body. `headers` is a Headers object, or a plain
 * object with lower-case names. `body` is the raw request body, as bytes or a string. Throws the CaucusError
 * `bad_signature` if verification fails, and a TypeError if the secret is empty or malformed.
 */
export async function verifyWebhook(secret, headers, body, nowMs = Date.now()) {
  const header = name => (typeof headers.get === "function" ? headers.get(name) : headers[name]) ?? "";
  const timestamp = header("webhook-timestamp");
  const signed = signedBytes(header("webhook-id"), timestamp, body);
  const key = await keyOf(secret);
  const isGood = async signature => {
    const [, base64] = /^v1,([\w+/]+=*)$/.exec(signature) ?? [];
    try {
      return base64 !== undefined && (await crypto.subtle.verify("HMAC", key, bytesOf(base64), signed));
    } catch {
      return false; // invalid base64
    }
  };
  const isFresh = /^\d+$/.test(timestamp) && Math.abs(nowMs / 1000 - Number(timestamp)) <= AGE_S_MAX;
  const checks = isFresh ? await Promise.all(header("webhook-signature").split(" ").map(isGood)) : [];
  if (!checks.includes(true))
    throw new CaucusError("bad_signature", "The webhook signature is invalid or has expired.");
  return JSON.parse(typeof body === "string" ? body : new TextDecoder().decode(body));
}
