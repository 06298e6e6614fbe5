// Registers, logs in and logs out over HTTP, keeps the session in the
// browser, and turns error codes into texts for people.

import * as account from "./client/account.js";
import { BASE, key_of } from "./place.js";

const SESSION_KEY = key_of("session");

function text_of({ code, message }) {
  switch (code) {
    case "user_exists":
      return "This name is taken. Choose another one, or log in.";
    case "bad_credentials":
      return "Unknown name or wrong password.";
    case "rate_limited":
      return "Too many attempts from your network. Wait a minute.";
    case "unavailable":
    case "shutting_down":
      return "The server cannot answer right now. Try again in a moment.";
    case "disconnected":
      return "The server cannot be reached. Check your connection.";
    default:
      return message || `The server answered ${code}. Try again.`;
  }
}

/** Calls a function of client/account.js. Its errors have a text for people.
 * `words`: {code: text} for codes that mean something special here. */
async function ask(request, fields, words = {}) {
  try {
    return await request(BASE, fields);
  } catch (error) {
    throw Object.assign(new Error(words[error.code] ?? text_of(error)),
                        { code: error.code });
  }
}

/** Keeps the session for the next time that the page is opened. */
export function remember(session) {
  localStorage.setItem(SESSION_KEY, JSON.stringify(session));
  return session;
}

export async function register(user, password, invitation) {
  await ask(account.register, { user, password, invitation });
}

/** Who may register: "open" (everyone), "invite" (only with an invitation) or
 * "closed" (nobody). */
export async function registration_mode() {
  const answer = await account.registration(BASE).catch(() => ({}));
  return answer.registration ?? "open";
}

/** Logs in and remembers the session. Returns {user, token, expires_ms}. */
export async function login(user, password) {
  return remember(await ask(account.login, { user, password }));
}

/** Changes the password. Remembers and returns the new session. */
export async function change_password({ token }, password, new_password) {
  return remember(await ask(
    account.change_password, { token, password, new_password },
    { bad_credentials: "This is not your current password." }));
}

/** The remembered session, or null. Only the node knows whether it has expired:
 * the browser's clock may be wrong. */
export function remembered_session() {
  try {
    const session = JSON.parse(localStorage.getItem(SESSION_KEY));
    return session?.token ? session : null;
  } catch {
    return null;
  }
}

/** Reports what other tabs do, until `signal` aborts. `on_session(session)`: a
 * tab has stored a session. `on_log_out()`: the user has logged out in a
 * tab. */
export function follow_session({ on_session, on_log_out }, signal) {
  addEventListener("storage", ({ key, newValue }) => {
    if (key !== SESSION_KEY)
      return;
    const session = remembered_session();
    if (newValue === null)
      on_log_out?.();
    else if (session)
      on_session?.(session);
  }, { signal });
}

/** Forgets the session, unless another tab has stored a newer one. */
export function forget_session({ token }) {
  if (remembered_session()?.token === token)
    localStorage.removeItem(SESSION_KEY);
}

/** Forgets the user's session, whichever tab has stored it. */
export function forget_user({ user }) {
  if (remembered_session()?.user === user)
    localStorage.removeItem(SESSION_KEY);
}

/** Revokes the token. If the node cannot be reached, the token stays valid
 * until it expires. */
export async function log_out({ token }) {
  await account.logout(BASE, { token }).catch(() => {});
}

/** Revokes all tokens that the user has now. */
export async function log_out_everywhere({ token }) {
  await ask(account.logout, { token, everywhere: true });
}
