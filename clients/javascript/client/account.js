// Requests over HTTP about accounts: registering, logging in, tokens
// and passwords. `base` is the node's address, for example
// "http://127.0.0.1:8080" or "https://host.example/chat".

import { bearer } from "./checks.js";
import { fetchJson } from "./http.js";
import { toJson } from "./json.js";

function post(fetch, url, fields, headers) {
  return fetchJson(fetch, url, {
    method: "POST",
    headers: { "Content-Type": "application/json", ...headers },
    body: toJson(fields),
  });
}

async function postWith(token, fetch, url, fields) {
  return post(fetch, url, fields, { Authorization: bearer(token) });
}

/** Returns {registration}: "open" (everyone may register), "invite" (only with
 * an invitation) or "closed". */
export function registration(base, fetch = globalThis.fetch) {
  return fetchJson(fetch, `${base}/api/v1/register`, {});
}

/** Creates an account. Returns {user}. `invitation`: needed where registration
 * is "invite". */
export function register(base, { user, password, name, invitation },
                         fetch = globalThis.fetch) {
  return post(fetch, `${base}/api/v1/register`,
              { user, password, ...(name ? { name } : {}),
                ...(invitation ? { invitation } : {}) });
}

/** Logs in. Returns {user, token, expires_ms}. */
export function login(base, { user, password }, fetch = globalThis.fetch) {
  return post(fetch, `${base}/api/v1/login`, { user, password });
}

/** Revokes this token; with `everywhere`, all of the user's tokens. */
export function logout(base, { token, everywhere = false },
                       fetch = globalThis.fetch) {
  return postWith(token, fetch, `${base}/api/v1/logout`,
                  everywhere ? { everywhere } : {});
}

/** Returns `base` for the node whose WebSocket is at `url`. */
export function baseOf(url) {
  return new URL(".", url).href.replace(/^ws/, "http").replace(/\/$/, "");
}

/** Gets a new token with a valid one. Returns {user, token, expires_ms}. */
export function renew(base, { token }, fetch = globalThis.fetch) {
  return postWith(token, fetch, `${base}/api/v1/token`, {});
}

/** Changes the password and revokes all older tokens. Returns {user, token,
 * expires_ms}. */
export function changePassword(base, { token, password, new_password },
                               fetch = globalThis.fetch) {
  return postWith(token, fetch, `${base}/api/v1/password`,
                  { password, new_password });
}
