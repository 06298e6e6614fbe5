// Registers, logs in and logs out over HTTP, keeps the session in the
// browser, and turns error codes into texts for people.

import * as account from "./client/account.js";
import { CaucusError, needsLogin } from "./client/errors.js";
import { fetchJson, post, withSignal } from "./client/http.js";
import * as signOn from "./client/sign_on.js";
import { keyOf } from "./base_url.js";
import { errorText } from "./i18n/errors.js";
import { isEnglish, t } from "./i18n/i18n.js";
import { nodes } from "./nodes.js";

const SESSION_KEY = keyOf("session");
/** The server keeps at most this many logins of a user. */
const LOGINS_MAX = 100;
/** The login form appears without an answer that takes longer. */
const PATIENCE_MS = 10_000;

function fetchSoon(url, options) {
  return withSignal(fetch, AbortSignal.timeout(PATIENCE_MS))(url, options);
}

function textOf(error) {
  switch (error.code) {
    case "user_exists":
      return t("This username is taken. Choose another one, or log in.");
    case "bad_credentials":
      return t("Unknown username or wrong password.");
    case "rate_limited":
      return t("Too many attempts from your network. Wait a minute.");
    case "unavailable":
    case "shutting_down":
      return t("The server is temporarily unavailable. Try again in a moment.");
    case "disconnected":
      return t("The server cannot be reached. Check your connection.");
    case "forbidden": // only the server's text names the cause, such as a proxy's Host header
      return isEnglish() ? error.message : t("The server rejected the request: {detail}", { detail: error.message });
    default:
      return errorText(error);
  }
}

/** Calls a function of client/account.js. Its errors have a text for people.
 * `words`: {code: text} for codes that mean something special here. */
async function ask(request, fields, words = {}) {
  try {
    return await request(nodes, fields);
  } catch (error) {
    throw Object.assign(new Error(words[error.code] ?? textOf(error)), { code: error.code, retry: error.retry });
  }
}

/** As `ask`, for a request that logs `user` in. Takes the person through the second factor. */
function askForToken(user, request, fields, words) {
  return ask(request, fields, words).catch(async error => {
    if (!["otp_required", "second_factor_required"].includes(error.code)) throw error;
    const { finishLogin } = await import("./second_factor/login.js");
    return finishLogin(error, { ...fields, user }, otp => request(nodes, { ...fields, otp }));
  });
}

/** Keeps the session for the next time that the page is opened. */
export function remember(session) {
  localStorage.setItem(SESSION_KEY, JSON.stringify(session));
  return session;
}

export function register(fields) {
  return ask(account.register, fields);
}

/** The ways into this server: {registration, setup, oidc}. */
export function serverInfo() {
  return ask(base => account.registration(base, fetchSoon));
}

export async function inviteInfo(code) {
  try {
    return await ask(account.inviteInfo, { code });
  } catch (error) {
    throw error.retry ? error : new Error(t("The link is invalid. Check that it is complete, or ask for a new one."));
  }
}

/** Returns {conv}, the group that the user has joined. */
export function acceptInvite({ token }, code) {
  return ask(async () => {
    const { ok, err } = await post(
      nodes.repeating(fetch),
      "/api/v1/commands",
      { op: "invite.accept", code },
      { Authorization: `Bearer ${token}` },
    );
    if (!ok) throw CaucusError.fromWire(err);
    return ok;
  });
}

export function resetInfo(code) {
  return ask(account.resetInfo, { code });
}

/** Uses a reset link. Remembers and returns the new session. */
export async function resetPassword(code, user, password) {
  return remember(await askForToken(user, account.resetPassword, { code, password }));
}

const signOnWords = () => ({
  unavailable: t("Single sign-on is temporarily unavailable. Try again in a moment."),
});

export function startSignOn(redirect_uri) {
  return ask(signOn.startSignOn, { redirect_uri }, signOnWords());
}

/** Remembers and returns the new session. */
export async function finishSignOn(fields) {
  const session = await ask(signOn.finishSignOn, fields, signOnWords());
  // A re-authentication starts a new login, so "Log out" must end the earlier ones too.
  const before = rememberedSession();
  const earlierTokens =
    before?.user === session.user ? [before.token, ...(before.earlierTokens ?? [])].slice(0, LOGINS_MAX) : [];
  return remember({ ...session, usesSignOn: true, earlierTokens });
}

/** The CaucusError with which the node refuses the token, or null. */
export function whySessionEnded({ token }) {
  return fetchJson(nodes.repeating(fetchSoon), "/api/v1/sync?limit=1", {
    headers: { Authorization: `Bearer ${token}` },
  }).then(
    () => null,
    error => (needsLogin(error) ? error : null),
  );
}

/** Says who has reset the password since `session` began, or that the account
 * was removed. Null: neither has happened. */
export async function accountNoticeFor(session) {
  const refusal = await whySessionEnded(session);
  return refusal?.reason ? errorText(refusal) : null;
}

/** Logs in and remembers the session. Returns {user, token, expires_ms}. */
export async function login(user, password) {
  try {
    return remember(await askForToken(user, account.login, { user, password }));
  } catch (error) {
    // An admin may have ended the session first, and reset the password later.
    const ended = rememberedSession();
    const notice = error.code === "bad_credentials" && ended?.user === user && (await accountNoticeFor(ended));
    if (notice) error.message = t("Wrong password. {reason}", { reason: notice });
    throw error;
  }
}

/** Returns a session that counts as a recent login. It continues the login of `token`. */
export function confirmPassword({ user, token }, password) {
  const logInWith = fields =>
    askForToken(user, account.login, { user, password, ...fields }, { bad_credentials: t("Incorrect password.") });
  // During a rolling upgrade, a node of 1.0.0 rejects the field `token`.
  return logInWith({ token }).catch(error => (error.code === "bad_request" ? logInWith({}) : Promise.reject(error)));
}

/** Changes the password. Remembers and returns the new session. */
export async function changePassword({ token }, password, new_password) {
  return remember(
    await ask(
      account.changePassword,
      { token, password, new_password },
      { bad_credentials: t("The current password is incorrect.") },
    ),
  );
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
  addEventListener(
    "storage",
    ({ key, newValue }) => {
      if (key !== SESSION_KEY) return;
      const session = rememberedSession();
      if (newValue === null) onLogOut?.();
      else if (session) onSession?.(session);
    },
    { signal },
  );
}

/** Forgets the session, unless another tab has stored a newer one. */
export function forgetSession({ token }) {
  if (rememberedSession()?.token === token) localStorage.removeItem(SESSION_KEY);
}

/** Forgets the user's session, whichever tab has stored it. */
export function forgetUser({ user }) {
  if (rememberedSession()?.user === user) localStorage.removeItem(SESSION_KEY);
}

/** Ends the token's login. Resolves with false if the token may still be valid. */
export function revokeToken(token) {
  return account.logout(nodes, { token }, fetchSoon).then(() => true, needsLogin);
}

/** Revokes all tokens that the user has now. */
export async function logOutEverywhere({ token }) {
  await ask(account.logout, { token, everywhere: true });
}
