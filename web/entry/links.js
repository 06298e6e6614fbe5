// Parses setup, invite, reset and activation links, and suggests usernames.

import { foldName } from "../ui/names.js";

const KINDS = { setup: "setup", i: "invite", reset: "reset" };

/** Returns {kind, code} for a hash such as `#i=CODE`, or null. */
export function entryLinkIn(hash) {
  const [, name, code] = /^#(setup|i|reset)=([\w-]+)/.exec(hash) ?? [];
  return name ? { kind: KINDS[name], code } : null;
}

/** Extracts the token of `caucus admin invite` from an activation link or a bare token. Returns "" otherwise. */
export function activationOf(text) {
  const [, token] = /(?:#activation=|^)([\w.-]+)$/.exec(text.trim()) ?? [];
  return token ?? "";
}

/** "Zoë O'Neill" becomes "zoe.oneill". "" if the name has no Latin letters. */
export function suggestUsername(name) {
  const plain = foldName(name).replace(/[^a-z0-9 ._-]/g, "");
  return (plain.match(/[a-z0-9][a-z0-9_-]*/g) ?? []).join(".").slice(0, 64);
}
