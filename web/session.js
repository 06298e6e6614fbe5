// The session of the page: its token, which a new password or another
// tab may replace, and how the session ends.

import {
  changePassword,
  confirmPassword,
  forgetSession,
  forgetUser,
  logOutEverywhere,
  remember,
  rememberedSession,
} from "./api.js";
import { logOut } from "./logins/pending_logouts.js";

export class Session {
  #session;
  #client;
  #onEnd;
  #changing = null; // a request under way that revokes tokens
  #ended = false;

  /** `onEnd(expired)` is called when the session has ended; `expired` is false
   * if the user has logged out. */
  constructor(session, client, { onEnd }) {
    this.#session = session;
    this.#client = client;
    this.#onEnd = onEnd;
    client.on("unauthorized", () => this.#onUnauthorized());
    client.on("token", session => this.#renewed(session));
  }

  get token() {
    return this.#session.token;
  }

  get hasPassword() {
    return !this.#session.usesSignOn;
  }

  /** Each tab renews its own token, so the tabs of a user may have different
   * ones. The browser remembers the last one. */
  #renewed(session) {
    if (this.#ended)
      logOut(session); // it was on its way when the user logged out
    else this.#session = remember(session);
  }

  /** Changes the password, which revokes all older tokens of the user. Throws
   * if the node refuses. */
  changePassword(password, new_password) {
    return this.replaceToken(changePassword(this.#session, password, new_password));
  }

  /** Gets a token that counts as a recent login. Throws if the password is wrong. */
  async reauthenticate(password) {
    this.#renewed(await confirmPassword(this.#session, password));
    this.#client.setToken(this.token);
    await this.#client.request("token.renew", { token: this.token });
  }

  /** `request` revokes all older tokens, and resolves with a new session. */
  async replaceToken(request) {
    this.#changing = request;
    try {
      this.#adopt(await this.#changing);
    } finally {
      this.#changing = null;
    }
  }

  /** Logs out in this browser: the other tabs follow. `onEnd` gets
   * `farewell`, an optional screen to show before the login. */
  logOut(farewell) {
    forgetUser(this.#session);
    this.#end(false, farewell);
    logOut(this.#session);
  }

  /** Call this when the user has logged out in another tab. */
  followOut() {
    if (this.#ended) return;
    this.#end(false);
    logOut(this.#session);
  }

  /** Revokes all tokens of the user and ends the session. If the node refuses,
   * it throws and the session continues. */
  async logOutEverywhere() {
    // The node may close the connection before it answers.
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
    // The node may have revoked the token because of a request of this page:
    // wait for the answer, which may bring a new token.
    await this.#changing?.catch(() => {});
    if (this.#ended) return;
    const known = rememberedSession();
    if (this.#session.token === token && known?.user === user) this.#adopt(known);
    if (this.#session.token === token) this.#end(true);
    else this.#client.connect();
  }

  #end(expired, farewell) {
    this.#ended = true;
    this.#client.close();
    // An expired session stays in the browser: another tab may be storing a
    // newer one right now, and this would delete the newer one.
    if (!expired) forgetSession(this.#session);
    this.#onEnd(expired, farewell);
  }
}
