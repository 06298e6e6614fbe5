// The web client's session. Handles logout and expiry, and token replacement by a password change or another tab.

import {
  changePassword,
  confirmPassword,
  finishSignOn,
  forgetSession,
  forgetUser,
  logOutEverywhere,
  remember,
  rememberedSession,
} from "./api.js";
import { claimsOf } from "./client/claims.js";
import { logOut } from "./sessions/pending_logouts.js";

const EXPIRY_CHECK_MS = 10_000;

export class Session {
  #session;
  #client;
  #onEnd;
  #onReplaced;
  #changing = null; // an in-flight request that revokes tokens
  #ended = false;

  /** `onEnd(expired)` is called when the session has ended; `expired` is false
   * if the user has logged out. `onReplaced()` is called when an SSO login has replaced the session. */
  constructor(session, client, { onEnd, onReplaced }) {
    this.#session = session;
    this.#client = client;
    this.#onEnd = onEnd;
    this.#onReplaced = onReplaced;
    client.on("unauthorized", () => this.#onUnauthorized());
    client.on("token", session => this.#renewed(session));
  }

  get token() {
    return this.#session.token;
  }

  get hasPassword() {
    return !this.#session.usesSignOn;
  }

  /**
   * Ends the session when its token expires while the server is unreachable, until `signal` aborts. Otherwise a browser
   * that stays offline would show its cached messages for ever.
   */
  followExpiry(signal) {
    const client = this.#client;
    const check = () => {
      // Without a cached `hello` response, there is nothing to erase, and the error of this device's clock is unknown.
      if (client.state !== "online" && client.hello.user && claimsOf(this.token).exp * 1000 <= client.nodeTime())
        this.#onUnauthorized();
    };
    client.cache.loaded.then(check);
    // Poll, because a long timeout stands still while the device sleeps.
    const timer = setInterval(check, EXPIRY_CHECK_MS);
    signal.addEventListener("abort", () => clearInterval(timer));
  }

  /** Saves a renewed token. Each tab renews its own token, and `localStorage` keeps the most recent one. */
  #renewed(session) {
    if (this.#ended)
      logOut(session); // the renewal was in flight during logout, so revoke this token too
    else this.#session = remember(session);
  }

  /** Changes the password, which revokes all of the user's older tokens. Throws if the server rejects the change. */
  changePassword(change) {
    return this.replaceToken(changePassword(this.#session, change));
  }

  /** Gets a token that counts as a recent login, which sensitive actions require. Throws if the password is wrong. */
  async reauthenticate(password) {
    await this.#useRecentLogin(await confirmPassword(this.#session, password));
  }

  /** Like `reauthenticate`, with the identity provider's response from `signOnInPopup`. */
  async reauthenticateBySignOn(response) {
    await this.#useRecentLogin(await finishSignOn(response, this.#session.user));
    this.#onReplaced();
  }

  async #useRecentLogin(session) {
    this.#renewed(session);
    this.#client.setToken(this.token);
    await this.#client.request("token.renew", { token: this.token });
  }

  /** Adopts the new session from `request`, a pending request that revokes all older tokens. */
  async replaceToken(request) {
    this.#changing = request;
    try {
      this.#adopt(await this.#changing);
    } finally {
      this.#changing = null;
    }
  }

  /** Logs out all tabs in this browser. `finalScreen`, passed to `onEnd`, is an optional screen to show afterwards. */
  logOut(finalScreen) {
    forgetUser(this.#session);
    this.#end(false, finalScreen);
    logOut(this.#session);
  }

  /** Call this when the user has logged out in another tab. */
  followOut() {
    if (this.#ended) return;
    this.#end(false);
    logOut(this.#session);
  }

  /** Revokes all of the user's sessions, including this one. On failure, throws and stays logged in. */
  async logOutEverywhere() {
    // The server may close the WebSocket before the HTTP response arrives.
    this.#changing = logOutEverywhere(this.#session);
    try {
      await this.#changing;
      forgetUser(this.#session);
      this.#end(false);
    } finally {
      this.#changing = null;
    }
  }

  #adopt(session) {
    this.#session = session;
    this.#client.setToken(session.token);
  }

  async #onUnauthorized() {
    const { user, token } = this.#session;
    // This tab's own request may have revoked the token. Wait for its response, which may contain a new token.
    await this.#changing?.catch(() => {});
    if (this.#ended) return;
    const known = rememberedSession();
    if (this.#session.token === token && known?.user === user) this.#adopt(known);
    if (this.#session.token === token) this.#end(true);
    else this.#client.connect();
  }

  #end(expired, finalScreen) {
    this.#ended = true;
    this.#client.close();
    // Leave an expired session in storage. Removing it could race with another tab that is saving a newer one.
    if (!expired) forgetSession(this.#session);
    this.#onEnd(expired, finalScreen);
  }
}
