// Requests over HTTP about accounts: registering, logging in, tokens
// and passwords. `base` is the node's address, for example
// "http://127.0.0.1:8080" or "https://host.example/chat".

import { bearer } from "./checks.js";
import { fetchJson, post } from "./http.js";

async function postWith(token, fetch, url, fields) {
  return post(fetch, url, fields, { Authorization: bearer(token) });
}

/** Returns {registration}: "open" (everyone may register), "invite" (only with
 * an invitation) or "closed". Also `setup` while the setup link works, and
 * `oidc: {label}` with single sign-on. */
export function registration(base, fetch = globalThis.fetch) {
  return fetchJson(fetch, `${base}/api/v1/register`, {});
}

/** Creates an account. Returns {user, conv?}. Unless registration is "open",
 * this needs the code of an `invite` link, the code of a new server's `setup`
 * link, or an `invitation` for this one user. */
export function register(base, { user, password, name, invitation, invite, setup },
                         fetch = globalThis.fetch) {
  return post(fetch, `${base}/api/v1/register`, {
    user, password, ...(name && { name }), ...(invitation && { invitation }),
    ...(invite && { invite }), ...(setup && { setup }) });
}

/** Says who invites, and where to: {state, creator, creator_name, title?,
 * members?, may_register}. */
export function inviteInfo(base, { code }, fetch = globalThis.fetch) {
  return fetchJson(fetch, `${base}/api/v1/invites/${encodeURIComponent(code)}`, {});
}

/** Says whose password a reset link sets, and who made it: {user, by?}. */
export function resetInfo(base, { code }, fetch = globalThis.fetch) {
  return fetchJson(fetch, `${base}/api/v1/resets/${encodeURIComponent(code)}`, {});
}

/** Uses a reset link, and logs in. Returns {user, token, expires_ms}. */
export function resetPassword(base, { code, password }, fetch = globalThis.fetch) {
  return post(fetch, `${base}/api/v1/resets/${encodeURIComponent(code)}`,
              { password });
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
