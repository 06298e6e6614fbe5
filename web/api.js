// Registration, login and logout through the REST API. Stores the session in `localStorage`, and converts error codes
// to user-facing messages.

import * as account from "./client/account.js";
import { CaucusError, needsLogin } from "./client/errors.js";
import { fetchJson, post, withSignal } from "./client/http.js";
import * as sso from "./client/sso.js";
import { keyOf } from "./base_url.js";
import { deviceStorage } from "./browser/storage.js";
import { errorText, explainErrors, reworded } from "./i18n/errors.js";
import { t } from "./i18n/i18n.js";
import { nodes } from "./nodes.js";

const SESSION_KEY = keyOf("session");
/** The server's limit on sessions per user. */
const SESSIONS_MAX = 100;
/** Timeout for the requests that delay the login form. */
const REQUEST_TIMEOUT_MS = 10_000;

function fetchSoon(url, options) {
  return withSignal(fetch, AbortSignal.timeout(REQUEST_TIMEOUT_MS))(url, options);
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
    default:
      return errorText(error);
  }
}

/** Calls an SDK account function and gives its errors a user-facing message. `words` overrides messages by code. */
async function ask(request, fields, words = {}) {
  try {
    return await request(nodes, fields);
  } catch (error) {
    throw reworded(error, words[error.code] ?? textOf(error));
  }
}

/** Calls an SDK account function that logs `user` in, like `ask`. Prompts for 2FA if the server requires it. */
function askForToken(user, request, fields, words) {
  return ask(request, fields, words).catch(async error => {
    if (!["otp_required", "second_factor_required"].includes(error.code)) throw error;
    const { finishLogin } = await import("./two_factor/login.js");
    return finishLogin(error, { ...fields, user }, otp => request(nodes, { ...fields, otp }));
  });
}

/** Saves the session for the next page load. */
export function remember(session) {
  deviceStorage.setItem(SESSION_KEY, JSON.stringify(session));
  return session;
}

/** Only the server's text gives the cause, such as a disabled account, or a wrong Host header from a proxy. */
const explainRefusal = () => explainErrors({ forbidden: t("The server refused the login. Ask an admin for help.") });

export function register(fields) {
  const forbidden = t("The server refused the registration. Ask an admin for a new link.");
  return ask(account.register, fields).catch(explainErrors({ forbidden }));
}

/** Returns the available registration and login methods: {registration, setup, oidc}. */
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

/** Accepts an invite link. Returns {conv}, the group that the user has joined. */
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

/** Sets a new password with a reset link. Saves and returns the new session. */
export async function resetPassword(code, user, password) {
  return remember(await askForToken(user, account.resetPassword, { code, password }));
}

const ssoWords = () => ({
  unavailable: t("Single sign-on is temporarily unavailable. Try again in a moment."),
});

export function startSignOn(fields) {
  return ask(sso.startSignOn, fields, ssoWords());
}

/** Completes an SSO login, which must be that of `user` if given. Saves and returns the new session. */
export async function finishSignOn(fields, user) {
  const session = await ask(sso.finishSignOn, fields, ssoWords()).catch(explainRefusal());
  if (user && session.user !== user) {
    revokeToken(session.token);
    throw new Error(t("You logged in with another account. Log in as {name}.", { name: user }));
  }
  // Re-authenticating with SSO creates a new session. Keep the earlier tokens, so that "Log out" revokes them too.
  const before = rememberedSession();
  const earlierTokens =
    before?.user === session.user ? [before.token, ...(before.earlierTokens ?? [])].slice(0, SESSIONS_MAX) : [];
  // Browsers keep this object across releases, so its field names must not change.
  return remember({ ...session, usesSignOn: true, earlierTokens });
}

/** Tests a token. Resolves with the CaucusError if the server rejects it, and otherwise with null. */
export function whySessionEnded({ token }) {
  return fetchJson(nodes.repeating(fetchSoon), "/api/v1/sync?limit=1", {
    headers: { Authorization: `Bearer ${token}` },
  }).then(
    () => null,
    error => (needsLogin(error) ? error : null),
  );
}

/** Returns an explanation if `session` ended because of a password reset or account deletion, and otherwise null. */
export async function accountNoticeFor(session) {
  const rejection = await whySessionEnded(session);
  return rejection?.reason ? errorText(rejection) : null;
}

/** Logs in and remembers the session. Returns {user, token, expires_ms}. */
export async function login(user, password) {
  try {
    return remember(await askForToken(user, account.login, { user, password }).catch(explainRefusal()));
  } catch (error) {
    // The password may be wrong because an admin has reset it since the saved session ended. If so, explain that.
    const ended = rememberedSession();
    const notice = error.code === "bad_credentials" && ended?.user === user && (await accountNoticeFor(ended));
    if (notice) error.message = t("Wrong password. {reason}", { reason: notice });
    throw error;
  }
}

/**
 * Re-authenticates the session of `token` with the password, so that it counts as a recent login, which sensitive
 * actions require.
 */
export function confirmPassword({ user, token }, password) {
  return askForToken(user, account.login, { user, password, token }, { bad_credentials: t("Incorrect password.") });
}

/** Changes the password. Remembers and returns the new session. */
export async function changePassword({ token }, change) {
  return remember(
    await ask(
      account.changePassword,
      { token, ...change },
      { bad_credentials: t("The current password is incorrect.") },
    ),
  );
}

/** Returns the saved session, or null. Expiry is left to the server, because the browser's clock may be wrong. */
export function rememberedSession() {
  try {
    const session = JSON.parse(deviceStorage.getItem(SESSION_KEY));
    return session?.token ? session : null;
  } catch {
    return null;
  }
}

/**
 * Listens for session changes in other tabs until `signal` aborts. Calls `onSession(session)` when another tab saves a
 * session, and `onLogOut()` when it logs out.
 */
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
  if (rememberedSession()?.token === token) deviceStorage.removeItem(SESSION_KEY);
}

/** Forgets the user's session, whichever tab has stored it. */
export function forgetUser({ user }) {
  if (rememberedSession()?.user === user) deviceStorage.removeItem(SESSION_KEY);
}

/** Revokes the token's session. Resolves with false if the token may still be valid. */
export function revokeToken(token) {
  return account.logout(nodes, { token }, fetchSoon).then(() => true, needsLogin);
}

/** Revokes all tokens that the user has now. */
export async function logOutEverywhere({ token }) {
  await ask(account.logout, { token, everywhere: true });
}
