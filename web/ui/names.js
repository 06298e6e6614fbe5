// Reads names of people and links to groups, as people type and paste
// them, and the name in a token. Plain functions.

const USER = /^(?!\.{1,2}$)[a-z0-9._@|+=~-]{1,64}$/i;

export const NAME_RULES
  = "Names can only have letters, digits and these characters: . _ - + = ~ @ |";

/** A phone's keyboard begins a word with a capital, which no registered name
 * has. But a product can give its users ids with capitals. */
function without_capital(word) {
  return /^\p{Lu}\P{Lu}*$/u.test(word) ? word.toLowerCase() : word;
}

/** Splits a text at commas, semicolons and blanks. Returns {good: [name], bad:
 * [text]}. */
export function names_in(text) {
  const words = text.split(/[\s,;]+/).filter(Boolean).map(without_capital);
  return { good: words.filter(word => USER.test(word)),
           bad: words.filter(word => !USER.test(word)) };
}

/** `base`: the address of the page, without a slash at the end. */
export function link_of(conv, base) {
  return `${base}/#/c/${encodeURIComponent(conv)}`;
}

/** The conversation of a link, or a bare id; null if the text is neither. */
export function conv_of(text) {
  const trimmed = text.trim();
  const link = /#\/c\/([^\s/]+)$/.exec(trimmed);
  if (!link)
    return /[\s/#]/.test(trimmed) || !trimmed ? null : trimmed;
  try {
    return decodeURIComponent(link[1]);
  } catch {
    return null;
  }
}

/** The user whom a token or an invitation is for; "" if it does not say. Only
 * the node checks whether the token is valid. */
export function user_in(token) {
  try {
    const [, claims] = token.split(".");
    const base64 = claims.replaceAll("-", "+").replaceAll("_", "/");
    return JSON.parse(atob(base64)).sub ?? "";
  } catch {
    return "";
  }
}
