// The address of this page. All other addresses are relative to it, so
// that a proxy can serve the node under any path.

/** Has no slash at the end, for example "https://host.example/chat". */
export const BASE = new URL(".", import.meta.url).href.replace(/\/$/, "");

/** The key of a value in the browser's storage. It contains the path, so that
 * two nodes on one host do not share values. */
export function keyOf(name) {
  const { pathname } = new URL(BASE);
  return `caucus.${name}${pathname === "/" ? "" : ` ${pathname}`}`;
}
