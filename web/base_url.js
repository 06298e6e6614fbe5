// The web client's base URL. All other URLs are relative to it, so a reverse proxy can serve Caucus under any path.

/** Has no trailing slash, for example "https://host.example/chat". */
export const BASE = new URL(".", import.meta.url).href.replace(/\/$/, "");

export const ADMIN_URL = `${BASE}/admin`;

/** Returns a browser storage key that includes the base path, so that two servers on one origin do not collide. */
export function keyOf(name) {
  const { pathname } = new URL(BASE);
  return `caucus.${name}${pathname === "/" ? "" : ` ${pathname}`}`;
}
