// Checks the arguments that decide what a request means. A wrong one is a bug
// of the caller, so each check throws a TypeError.

/** The characters of the ids of users and conversations. In a path, "." and
 * ".." would name another resource. */
const ID = /^(?!\.\.?$)[\w.@|+=~:-]+$/;
/** Without one of these fields, or with an empty one, a command can mean
 * something else. */
const SUBJECTS = ["as", "conv", "user"];

/** Where a `token` is an option, the whole answer of `login` may be passed. */
export const TOKEN_FIELDS = ["token", "user", "expires_ms"];

/** Returns an id for a path or a header. */
export function checkedId(id, name = "an id") {
  if (typeof id === "string" && ID.test(id)) return id;
  throw new TypeError(
    `${name} must be a string of letters, digits and ` +
      `._@|+=~:-, not ${typeof id === "string" ? JSON.stringify(id) : String(id)}`,
  );
}

/** Returns `options` if it has no other names than `known`, and no NaN, which
 * JSON would turn into null. */
export function checkedOptions(options, ...known) {
  if (typeof options !== "object" || options === null)
    throw new TypeError(`expected an object with ${known.join(", ")}`);
  for (const [name, value] of Object.entries(options)) {
    if (!known.includes(name)) throw new TypeError(`unknown option ${name}; known: ${known.join(", ")}`);
    if (typeof value === "number" && !Number.isFinite(value)) throw new TypeError(`${name} must not be ${value}`);
    // Without the list, every member could click.
    if (name === "for" && !Array.isArray(value)) throw new TypeError("`for` must be an array of usernames");
  }
  return options;
}

/** Returns the fields of a command of the protocol. */
export function checkedFields(fields = {}) {
  for (const name of ["op", "rid"])
    if (name in fields) throw new TypeError(`${name} is reserved and cannot be used as a command field`);
  // The node checks the characters: a page may pass on what a user has typed.
  for (const name of SUBJECTS)
    if (name in fields && (typeof fields[name] !== "string" || fields[name] === ""))
      throw new TypeError(`${name} must be a non-empty string`);
  return fields;
}

/** Returns a key or a token for the header `Authorization`. The error never
 * shows it. */
export function bearer(token, name = "the token") {
  if (typeof token === "string" && /^[!-~]+$/.test(token)) return `Bearer ${token}`;
  throw new TypeError(`${name} is empty or contains whitespace or another invalid character`);
}
