// The session of the page: its token, which a new password or another
// tab may replace, and how the session ends.

import { change_password, forget_session, forget_user, log_out,
         log_out_everywhere, remember, remembered_session } from "./api.js";

export class Session {
  #session;
  #client;
  #on_end;
  #changing = null; // a request under way that revokes tokens
  #ended = false;

  /** `on_end(expired)` is called when the session has ended; `expired` is false
   * if the user has logged out. */
  constructor(session, client, { on_end }) {
    this.#session = session;
    this.#client = client;
    this.#on_end = on_end;
    client.on("unauthorized", () => this.#on_unauthorized());
    client.on("token", session => this.#renewed(session));
  }

  /** Each tab renews its own token, so the tabs of a user may have different
   * ones. The browser remembers the last one. */
  #renewed(session) {
    if (this.#ended)
      log_out(session); // it was on its way when the user logged out
    else
      this.#session = remember(session);
  }

  /** Changes the password, which revokes all older tokens of the user. Throws
   * if the node refuses. */
  async change_password(password, new_password) {
    this.#changing = change_password(this.#session, password, new_password);
    try {
      this.#adopt(await this.#changing);
    } finally {
      this.#changing = null;
    }
  }

  /** Logs out in this browser: the other tabs follow. */
  log_out() {
    forget_user(this.#session);
    this.#end(false);
    log_out(this.#session);
  }

  /** Call this when the user has logged out in another tab. */
  follow_out() {
    if (this.#ended)
      return;
    this.#end(false);
    log_out(this.#session);
  }

  /** Revokes all tokens of the user and ends the session. If the node refuses,
   * it throws and the session continues. */
  async log_out_everywhere() {
    // The node may close the connection before it answers.
    this.#changing = log_out_everywhere(this.#session);
    try {
      await this.#changing;
      forget_user(this.#session);
      this.#end(false);
    } finally {
      this.#changing = null;
    }
  }

  #adopt(session) {
    this.#session = session;
    this.#client.set_token(session.token);
  }

  async #on_unauthorized() {
    const { user, token } = this.#session;
    // The node may have revoked the token because of a request of this page:
    // wait for the answer, which may bring a new token.
    await this.#changing?.catch(() => {});
    if (this.#ended)
      return;
    const known = remembered_session();
    if (this.#session.token === token && known?.user === user)
      this.#adopt(known);
    if (this.#session.token === token)
      this.#end(true);
    else
      this.#client.connect();
  }

  #end(expired) {
    this.#ended = true;
    this.#client.close();
    // An expired session stays in the browser: another tab may be storing a
    // newer one right now, and this would delete the newer one.
    if (!expired)
      forget_session(this.#session);
    this.#on_end(expired);
  }
}
