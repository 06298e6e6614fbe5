// REST calls for accounts: registration, login, tokens and passwords. `base` is a node URL, such as
// "http://127.0.0.1:8080" or "https://host.example/chat", or a list of them. caucus.d.ts documents each function.

import { bearer, checkedOptions, TOKEN_FIELDS } from "./checks.js";
import { fetchJson, post } from "./http.js";
import { nodesOf } from "./node_list.js";

export { baseOf } from "./urls.js";

async function postWith(token, fetch, url, fields) {
  return post(fetch, url, fields, { Authorization: bearer(token) });
}

export async function registration(base, fetch = globalThis.fetch) {
  return fetchJson(nodesOf(base).repeating(fetch), "/api/v1/register", {});
}

export async function register(base, fields, fetch = globalThis.fetch) {
  const { user, password, name, activation, invite, setup } = checkedOptions(
    fields,
    "user",
    "password",
    "name",
    "activation",
    "invite",
    "setup",
  );
  return post(nodesOf(base).once(fetch), "/api/v1/register", {
    user,
    password,
    ...(name && { name }),
    ...(activation && { activation }),
    ...(invite && { invite }),
    ...(setup && { setup }),
  });
}

export async function inviteInfo(base, fields, fetch = globalThis.fetch) {
  const { code } = checkedOptions(fields, "code");
  return fetchJson(nodesOf(base).repeating(fetch), `/api/v1/invites/${encodeURIComponent(code)}`, {});
}

export async function resetInfo(base, fields, fetch = globalThis.fetch) {
  const { code } = checkedOptions(fields, "code");
  return fetchJson(nodesOf(base).repeating(fetch), `/api/v1/resets/${encodeURIComponent(code)}`, {});
}

export async function resetPassword(base, fields, fetch = globalThis.fetch) {
  const { code, password, otp } = checkedOptions(fields, "code", "password", "otp");
  return post(nodesOf(base).once(fetch), `/api/v1/resets/${encodeURIComponent(code)}`, { password, otp });
}

export async function login(base, fields, fetch = globalThis.fetch) {
  const { user, password, otp, token } = checkedOptions(fields, "user", "password", "otp", "token");
  return post(nodesOf(base).repeating(fetch), "/api/v1/login", { user, password, otp, token });
}

export async function logout(base, fields, fetch = globalThis.fetch) {
  const { token, everywhere = false } = checkedOptions(fields, ...TOKEN_FIELDS, "everywhere");
  return postWith(token, nodesOf(base).once(fetch), "/api/v1/logout", everywhere ? { everywhere } : {});
}

export async function renew(base, fields, fetch = globalThis.fetch) {
  const { token } = checkedOptions(fields, ...TOKEN_FIELDS);
  return postWith(token, nodesOf(base).repeating(fetch), "/api/v1/token", {});
}

export async function emailInfo(base, fields, fetch = globalThis.fetch) {
  const { token } = checkedOptions(fields, ...TOKEN_FIELDS);
  return fetchJson(nodesOf(base).repeating(fetch), "/api/v1/email", { headers: { Authorization: bearer(token) } });
}

export async function changePassword(base, fields, fetch = globalThis.fetch) {
  const { token, password, new_password, keep_email, otp } = checkedOptions(
    fields,
    ...TOKEN_FIELDS,
    "password",
    "new_password",
    "keep_email",
    "otp",
  );
  return postWith(token, nodesOf(base).once(fetch), "/api/v1/password", { password, new_password, keep_email, otp });
}
