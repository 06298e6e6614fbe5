// Registers, logs in and logs out over HTTP, keeps the session in the
// browser, and turns error codes into texts for people.

import * as account from "./client/account.js";
import { keyOf } from "./base_url.js";
import { atAnyNode } from "./nodes.js";

const SESSION_KEY = keyOf("session");

function textOf({ code, message }) {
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
    return await atAnyNode(base => request(base, fields));
  } catch (error) {
    throw Object.assign(new Error(words[error.code] ?? textOf(error)),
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
export async function registrationMode() {
  const answer = await atAnyNode(account.registration).catch(() => ({}));
  return answer.registration ?? "open";
}

/** Logs in and remembers the session. Returns {user, token, expires_ms}. */
export async function login(user, password) {
  return remember(await ask(account.login, { user, password }));
}

/** Changes the password. Remembers and returns the new session. */
export async function changePassword({ token }, password, new_password) {
  return remember(await ask(
    account.changePassword, { token, password, new_password },
    { bad_credentials: "This is not your current password." }));
}

/** The remembered session, or null. Only the node knows whether it has expired:
 * the browser's clock may be wrong. */
export function rememberedSession() {
  try {
    const session = JSON.parse(localStorage.getItem(SESSION_KEY));
    return session?.token ? session : null;
  } catch {
    return null;
  }
}

/** Reports what other tabs do, until `signal` aborts. `onSession(session)`: a
 * tab has stored a session. `onLogOut()`: the user has logged out in a
 * tab. */
export function followSession({ onSession, onLogOut }, signal) {
  addEventListener("storage", ({ key, newValue }) => {
    if (key !== SESSION_KEY)
      return;
    const session = rememberedSession();
    if (newValue === null)
      onLogOut?.();
    else if (session)
      onSession?.(session);
  }, { signal });
}

/** Forgets the session, unless another tab has stored a newer one. */
export function forgetSession({ token }) {
  if (rememberedSession()?.token === token)
    localStorage.removeItem(SESSION_KEY);
}

/** Forgets the user's session, whichever tab has stored it. */
export function forgetUser({ user }) {
  if (rememberedSession()?.user === user)
    localStorage.removeItem(SESSION_KEY);
}

/** Revokes the token. If the node cannot be reached, the token stays valid
 * until it expires. */
export async function logOut({ token }) {
  await ask(account.logout, { token }).catch(() => {});
}

/** Revokes all tokens that the user has now. */
export async function logOutEverywhere({ token }) {
  await ask(account.logout, { token, everywhere: true });
}
