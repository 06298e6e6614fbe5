// Reads the links that let people in, and suggests usernames. Plain functions.

const KINDS = { setup: "setup", i: "invite", reset: "reset" };

/** Returns {kind, code} for a hash such as `#i=CODE`, or null. */
export function entryLinkIn(hash) {
  const [, name, code] = /^#(setup|i|reset)=([\w-]+)/.exec(hash) ?? [];
  return name ? { kind: KINDS[name], code } : null;
}

/** The invitation of `caucus admin invite` in a link, or a bare one; "" if the
 * text is neither. */
export function invitationOf(text) {
  const [, token] = /(?:#invitation=|^)([\w.-]+)$/.exec(text.trim()) ?? [];
  return token ?? "";
}

/** Unicode does not split these into a letter and an accent. */
const LETTERS = { ß: "ss", æ: "ae", œ: "oe", ø: "o", ł: "l", đ: "d", ð: "d",
                  þ: "th", ı: "i" };

/** "Zoë O'Neill" becomes "zoe.oneill". "" if the name has no Latin letters. */
export function suggestUsername(name) {
  const plain = name.normalize("NFKD").toLowerCase()
    .replace(/[^a-z0-9\s._-]/gu, letter => LETTERS[letter] ?? "");
  return (plain.match(/[a-z0-9][a-z0-9_-]*/g) ?? []).join(".").slice(0, 64);
}
