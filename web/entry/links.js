// Parses setup, invite, reset, activation and email links, and suggests usernames.

import { foldName, isUserId } from "../ui/names.js";

const KINDS = { setup: "setup", i: "invite", reset: "reset", email: "email", unsubscribe: "unsubscribe" };

/** Returns {kind, code} for a hash such as `#i=CODE`, or null. */
export function entryLinkIn(hash) {
  const [, name, code] = /^#(setup|i|reset|email|unsubscribe)=([\w%-]+)/.exec(hash) ?? [];
  return name ? { kind: KINDS[name], code } : null;
}

/** Extracts the token of `caucus admin invite` from an activation link or a bare token. Returns "" otherwise. */
export function activationOf(text) {
  const [, token] = /(?:#activation=|^)([\w.-]+)(?:&email=\S*)?$/.exec(text.trim()) ?? [];
  return token ?? "";
}

/** Returns {address, code} if the link was sent by email, and can confirm that address. Otherwise returns null. */
export function mailedAddressIn(hash) {
  const fields = new URLSearchParams(hash.slice(1));
  return fields.has("email_code") ? { address: fields.get("email"), code: fields.get("email_code") } : null;
}

/** "Zoë O'Neill" becomes "zoe.oneill". "" if the name has no Latin letters. */
export function suggestUsername(name) {
  const plain = foldName(name).replace(/[^a-z0-9 ._-]/g, "");
  return (plain.match(/[a-z0-9][a-z0-9_-]*/g) ?? []).join(".").slice(0, 64);
}

/**
 * Returns the usernames that a user may mean. Usernames are case-sensitive, so the name as typed comes first, and then
 * its lower case, in case the keyboard capitalised it. A display name such as "Ben Okafor" stands for the username that
 * registration suggested for it.
 */
export function usernamesFor(typed) {
  const plain = typed.normalize("NFKC").trim();
  const name = isUserId(plain) ? plain : suggestUsername(plain) || typed;
  return [...new Set([name, name.toLowerCase()])];
}
