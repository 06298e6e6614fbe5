// Sets up test data through the REST API, which is faster than using the web client's forms.

import assert from "node:assert/strict";

import { fetch } from "../../process/lib/contract/contract_http.mjs";

/** Sends a command as the user of a session, and returns its result. */
export async function command(base, { token }, op, fields = {}) {
  const response = await fetch(`${base}/api/v1/commands`, {
    method: "POST",
    headers: { Authorization: `Bearer ${token}` },
    body: JSON.stringify({ op, ...fields }),
  });
  const reply = await response.json();
  assert.ok(reply.ok, `${op}: ${JSON.stringify(reply)}`);
  return reply.ok;
}
