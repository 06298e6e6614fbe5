// What the back end of a product does with Caucus, over HTTP with
// `fetch`: users, tokens, conversations, messages and the event feed. Never use
// it in a page, because whoever has the key may do everything.
//
//   const caucus = new CaucusServer({ url: "http://127.0.0.1:8080", key });
//   await caucus.putUser("ann", { name: "Ann" });
//   const { token } = await caucus.token("ann");      // for Ann's front end
//   await caucus.putConversation("a:order-17", { members: ["ann"] });
//   await caucus.send("a:order-17", { text: "It has left." });
//
// All methods may be repeated without harm, so they are: a request whose answer
// is lost, or that Caucus cannot serve now, is sent again for `patienceMs`.
// After that, or if Caucus refuses it, they throw a CaucusError. A malformed
// id or an unknown option is a TypeError, and nothing is sent.

import { retryWaitMs } from "./client/backoff.js";
import { bearer, checkedFields, checkedId, checkedOptions }
  from "./client/checks.js";
import { CaucusError } from "./client/errors.js";
import { fetchJson } from "./client/http.js";
import { toJson } from "./client/json.js";
import { randomId, realTimers } from "./client/timers.js";
import { fileRefsOf, Upload } from "./client/upload.js";

export { CaucusError };
export { signWebhook, verifyWebhook } from "./webhook.js";

const PATIENCE_MS = 30_000;
/** How long a request for events waits for the next one; Caucus allows no more. */
const WAIT_S = 30;
/** Longer than Caucus works on a request. */
const ANSWER_MS = (WAIT_S + 15) * 1000;

/** An id in a path. */
function part(id) {
  return encodeURIComponent(checkedId(id));
}

/** Returns the node's address without a slash at its end. */
function checkedUrl(url) {
  const { protocol, origin, pathname, href } = new URL(url);
  if (!/^https?:$/.test(protocol) || href !== origin + pathname)
    throw new TypeError("url must be like http://127.0.0.1:8080 or "
                        + "https://host.example/chat");
  return href.replace(/\/+$/, "");
}

function query(fields) {
  const given = Object.entries(fields)
    .filter(([, value]) => (value ?? "") !== "");
  return given.length > 0 ? `?${new URLSearchParams(given)}` : "";
}

export class CaucusServer {
  #options;
  #headers;

  /**
   * `url`: the node's address. `key`: from `caucus admin key add`. Optional:
   * - `user`: acts for this user, see `asUser`
   * - `patienceMs`: how long a request is tried again
   * - `fetch`, `timers`, `random`: for tests
   */
  constructor(options) {
    if (!options.key)
      throw new TypeError("CaucusServer needs a key: `caucus admin key add NAME`");
    const { url, key, patienceMs = PATIENCE_MS, fetch = globalThis.fetch,
            timers = realTimers, random = Math.random } = options;
    checkedOptions({ ...options, patienceMs: 0 }, // which may be Infinity
                   "url", "key", "user", "patienceMs", "fetch", "timers", "random");
    this.#options = { url: checkedUrl(url), key, patienceMs, fetch, timers,
                      random };
    this.#headers = { Authorization: bearer(key, "the key") };
    // A missing user must never mean the service itself, which may do more.
    if ("user" in options)
      this.#headers["Caucus-User"] = checkedId(options.user, "the acting user");
  }

  /** The same server, but with the name and the rights of this user. */
  asUser(user) {
    return new CaucusServer({ ...this.#options, user });
  }

  // -- users ------------------------------------------------------------------

  /** Creates a user, or changes the fields that are given: name, data, role,
   * disabled. */
  async putUser(user, fields = {}) {
    checkedOptions(fields, "name", "data", "role", "disabled", "password_hash",
      "origin");
    return this.#ask("PUT", `users/${part(user)}`, fields);
  }

  async user(user) {
    return this.#ask("GET", `users/${part(user)}`);
  }

  /** Returns a page: {users, next?}. */
  async users(options = {}) {
    checkedOptions(options, "text", "after", "limit");
    return this.#ask("GET", `users${query(options)}`);
  }

  /** Makes a token with which the user's front end connects: {user, token,
   * expires_ms}. */
  async token(user, options = {}) {
    const { ttl_s } = checkedOptions(options, "ttl_s");
    return this.#ask("POST", `users/${part(user)}/token`, { ttl_s });
  }

  // -- conversations ----------------------------------------------------------

  /** Creates the group with this id, such as "a:order-17", or changes the fields
   * that are given: title, members, open, data. Nobody is removed. If a new
   * group is `public`, everybody can find and join it while it is open. */
  async putConversation(conv, fields = {}) {
    checkedOptions(fields, "title", "members", "open", "public", "data");
    return this.#ask("PUT", `conversations/${part(conv)}`, fields);
  }

  async conversation(conv) {
    return this.#ask("GET", `conversations/${part(conv)}`);
  }

  /** Deletes the conversation with all its messages. */
  async deleteConversation(conv) {
    return this.#ask("DELETE", `conversations/${part(conv)}`);
  }

  async addMember(conv, user) {
    return this.#ask("PUT", `conversations/${part(conv)}/members/${part(user)}`);
  }

  async removeMember(conv, user) {
    return this.#ask("DELETE",
                     `conversations/${part(conv)}/members/${part(user)}`);
  }

  // -- messages ---------------------------------------------------------------

  /** Sends a message. Returns {conv, seq, id, ts} once it is on disk. If your
   * program may repeat the call after a crash, choose the `cid`: Caucus stores
   * only one message for each. `from` writes in the name of a user, who need
   * not be a member. `files`: results of `upload`. */
  async send(conv, body, options = {}) {
    const { cid = randomId(), mentions, from, reply_to, files }
      = checkedOptions(options, "cid", "mentions", "from", "reply_to", "files");
    if ("from" in options) // a missing user must not mean the service
      checkedId(from, "from");
    return this.#ask("POST", `conversations/${part(conv)}/messages`,
                     { cid, body, mentions, from, reply_to, files: fileRefsOf(files) });
  }

  /** Uploads a Blob or a File, like `CaucusClient.upload`. */
  async upload(conv, file, options = {}) {
    const { url: base, fetch, timers, random, patienceMs } = this.#options;
    return new Upload(conv, file, {
      ...checkedOptions(options, "name", "onProgress", "onRetry", "signal"),
      fetch, timers, random, patienceMs,
      findTarget: () => ({ base, headers: this.#headers }) }).run();
  }

  /** Returns {links: [{id, url, path, expires}]} for up to 100 files. */
  async fileLinks(ids) {
    const { links } = await this.#persist("file.link",
      { ids: ids.map(id => checkedId(id, "ids")) });
    return { links: links.map(link => ({ ...link, url: this.#options.url + link.path })) };
  }

  /** Returns a page of `msg.history`. Options: before, after, limit, entries,
   * thread. */
  async messages(conv, options = {}) {
    checkedOptions(options, "before", "after", "limit", "entries", "seen",
                   "linearizable", "thread");
    return this.#ask("GET",
                     `conversations/${part(conv)}/messages${query(options)}`);
  }

  /** Adds up to 64 messages from another system, oldest first: {from, ts, cid,
   * body, mentions?, reply_to?, reactions?, pinned?}. Returns how many were new. */
  async importMessages(conv, messages) {
    checkedId(conv);
    return (await this.#persist("msg.import", { conv, messages })).added;
  }

  /** Sends any command of the protocol, once. Returns its `ok`. */
  async command(op, fields = {}) {
    const { as } = checkedFields(fields);
    if (as && as !== (this.#headers["Caucus-User"] ?? as))
      throw new TypeError("as differs from the user of asUser()");
    return (await this.#try("POST", "commands", { op, rid: 1, ...fields })).ok;
  }

  // -- people: most of these need `asUser` ------------------------------------

  async setProfile(options = {}) {
    checkedOptions(options, "name", "about", "avatar");
    return this.#persist("profile.set", options);
  }

  /** Returns {profiles} for up to 100 users. */
  async profiles(users) {
    return this.#persist("profile.get",
                         { users: users.map(user => checkedId(user)) });
  }

  /** Finds people by the beginning of their id or name: {profiles, more}. */
  async searchUsers(options = {}) {
    checkedOptions(options, "text", "conv", "limit");
    return this.#persist("user.search", options);
  }

  /** Finds messages in the conversations of the user whom this acts for:
   * {messages, next?, incomplete?}. */
  async searchMessages(options = {}) {
    checkedOptions(options, "text", "conv", "from", "before", "limit");
    for (const name of ["conv", "from"]) // a missing one must not mean all
      if (name in options)
        checkedId(options[name], name);
    return this.#persist("msg.search", options);
  }

  /** Returns a page of open groups, or of `all`: {groups, next?}. */
  async groups(options = {}) {
    checkedOptions(options, "text", "all", "after", "limit");
    return this.#persist("group.list", options);
  }

  /** Returns up to 100 messages as they are now: {messages, more}. */
  async getMessages(conv, seqs) {
    return this.#persist("msg.get", { conv, seqs });
  }

  /** `level`: "all", "mentions" or "nothing". */
  async setNotify(conv, level, options = {}) {
    checkedOptions(options, "until");
    return this.#persist("conv.notify", { conv, level, ...options });
  }

  async markUnread(conv, seq) {
    return this.#persist("mark.unread", { conv, seq });
  }

  async block(user) {
    return this.#persist("block.add", { user });
  }

  async unblock(user) {
    return this.#persist("block.remove", { user });
  }

  async blocks(options = {}) {
    checkedOptions(options, "after", "limit");
    return this.#persist("block.list", options);
  }

  // -- invite links, reports and resets ---------------------------------------

  /** Makes a link to the server, or to the group `conv`: `BASE/#i=CODE`. */
  async createInvite(options = {}) {
    checkedOptions(options, "conv", "expires_s", "max_uses", "cid");
    return this.#persist("invite.create",
                         { ...options, cid: options.cid ?? randomId() });
  }

  async invites(options = {}) {
    checkedOptions(options, "conv", "after", "limit");
    return this.#persist("invite.list", options);
  }

  async revokeInvite(id) {
    return this.#persist("invite.revoke", { id: checkedId(id, "id") });
  }

  async acceptInvite(code) {
    return this.#persist("invite.accept", { code: checkedId(code, "code") });
  }

  /** Lets the server's admins read this one message. */
  async report(conv, seq, reason) {
    return this.#persist("msg.report", { conv, seq, reason });
  }

  async reports(options = {}) {
    checkedOptions(options, "after", "limit");
    return this.#persist("report.list", options);
  }

  async closeReport(conv, seq, options = {}) {
    const { delete_message } = checkedOptions(options, "delete_message");
    return this.#persist("report.close", { conv, seq, delete_message });
  }

  /** Makes a link for a new password: `BASE/#reset=CODE`. */
  async createReset(user) {
    return this.#persist("user.reset", { user });
  }

  /** Ends all sessions and tokens of a user. */
  async logOutUser(user) {
    return this.#persist("user.logout", { user });
  }

  /** Removes a person for good. `messages`: "keep" or "erase". The user's
   * `removal` shows the progress. */
  async removeUser(user, { messages } = {}) {
    checkedId(user, "user");
    return this.#persist("user.remove", { user, messages });
  }

  // -- events -----------------------------------------------------------------

  /**
   * All events of the cluster, for ever, each with its `cursor`. Waits through
   * failures of Caucus. Options:
   * - `after`: the cursor behind which to begin; without it, begins now
   * - `save(cursor)`: is called when your loop has finished with an event. Keep
   *   the cursor, and pass it as `after` when your program starts again.
   * - `types`: the events to get, such as ["message"]
   */
  async* events(options = {}) {
    const { after = "", save, types }
      = checkedOptions(options, "after", "save", "types");
    for (let cursor = after;;) {
      const page = await this.#ask("GET", `events${query({
        after: cursor, types: types?.join(","),
        // The first answer only says where "now" is. Save that at once.
        wait_s: cursor ? WAIT_S : 0 })}`, undefined, Infinity);
      for (const event of page.events) {
        yield event;
        await save?.(event.cursor);
      }
      if (page.next !== (page.events.at(-1)?.cursor ?? cursor))
        await save?.(page.next);
      cursor = page.next;
    }
  }

  // -- requests ---------------------------------------------------------------

  /** Sends a command until it has an answer. Returns its `ok`. */
  async #persist(op, fields) {
    for (const name of ["conv", "user"].filter(name => name in fields))
      checkedId(fields[name], name);
    return (await this.#ask("POST", "commands", { op, ...fields })).ok;
  }

  async #ask(method, path, fields, patienceMs = this.#options.patienceMs) {
    const { timers, random } = this.#options;
    const end = timers.now() + patienceMs;
    for (let tries = 1;; ++tries)
      try {
        return await this.#try(method, path, fields);
      } catch (error) {
        // An earlier attempt has deleted it, but its answer was lost.
        if (method === "DELETE" && tries > 1
            && ["conv_not_found", "not_member"].includes(error.code))
          return {};
        const waitMs = retryWaitMs(error, tries, random);
        if (!error.retry || timers.now() + waitMs > end)
          throw error;
        await new Promise(resolve => timers.set(resolve, waitMs));
      }
  }

  #try(method, path, fields) {
    const { url, fetch } = this.#options;
    const hasBody = method !== "GET";
    return fetchJson(fetch, `${url}/api/v1/${path}`, {
      method, signal: AbortSignal.timeout(ANSWER_MS),
      redirect: "manual", // after 301, `fetch` would turn a POST into a GET
      headers: { ...this.#headers,
                 ...(hasBody && { "Content-Type": "application/json" }) },
      ...(hasBody && { body: toJson(fields ?? {}) }),
    });
  }
}
