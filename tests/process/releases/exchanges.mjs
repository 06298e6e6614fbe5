// Replays exchanges. An exchange is an HTTP request with the response that a release gave: {
// token?, method, path, body?, status, answer }. Exchanges are not validated against the current
// contract, because they come from other versions.
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { Late, until } from "../lib/wait.mjs";

export const command = (token, op, fields) => ({
  token,
  method: "POST",
  path: "/api/v1/commands",
  body: { op, ...fields },
});

/// Returns { status, answer }.
export async function send(node, { token, method, path, body }) {
  const reply = await fetch(node.http + path, {
    method,
    body: JSON.stringify(body),
    headers: { "content-type": "application/json", ...(token && { authorization: `Bearer ${token}` }) },
  });
  const isJson = reply.headers.get("content-type")?.includes("json");
  return { status: reply.status, answer: await (isJson ? reply.json() : reply.text()) };
}

/// Returns `value` with only the fields that `known` has, which is what an older client sees.
export function knownPart(value, known) {
  if (Object(value) !== value || Object(known) !== known) return value;
  if (Array.isArray(value)) return value.map((item, i) => knownPart(item, known[i]));
  return Object.fromEntries(Object.keys(known).map(name => [name, knownPart(value[name], known[name])]));
}

/// Waits until the node responds as the release did. A node that has just started may still build
/// its search index, or finish interrupted work.
export async function replay(node, exchange) {
  const expected = { status: exchange.status, answer: exchange.answer };
  let found;
  await until(
    "the answer",
    async () => {
      found = knownPart(await send(node, exchange), expected);
      return isDeepStrictEqual(found, expected);
    },
    { pause: 100 },
  ).catch(error => {
    if (!(error instanceof Late)) throw error;
    console.error(exchange.method, exchange.path, exchange.body);
    assert.deepEqual(found, expected);
  });
}
