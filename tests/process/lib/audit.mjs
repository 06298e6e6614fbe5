// Reads the audit log with `caucus admin audit`.
import assert from "node:assert/strict";
import { call } from "./back_end.mjs";
import { adminAt } from "./caucus.mjs";

/// Returns the records that `caucus admin audit --json` prints. Fails if any may be missing.
export async function auditRecords(node, ...options) {
  const { code, text } = await adminAt(node, "audit", "--json", ...options);
  assert.equal(code, 0, text.slice(-1000));
  return JSON.parse(text).records;
}

/// Sends a command over HTTP. Returns { ok } or { err }.
export async function command(node, token, op, fields) {
  return (await call(node, token, "POST", "commands", { op, ...fields })).body;
}
