// The REST API client for backends: users, tokens, conversations, messages and the event feed. Never use it in a
// browser, because the API key grants full access.
//
//   const caucus = new CaucusServer({ url: "http://127.0.0.1:8080", key });
//   await caucus.putUser("ann", { name: "Ann" });
//   const { token } = await caucus.token("ann");      // for Ann's frontend
//   await caucus.putConversation("a:order-17", { members: ["ann"] });
//   await caucus.send("a:order-17", { text: "Your order has shipped." });
//
// Except for `command` and `putWebhook`, methods retry lost responses and temporary errors for `patienceMs`. After
// that, or on a permanent error, they throw a CaucusError. A malformed id or an unknown option throws a TypeError
// before anything is sent. server.d.ts documents each method.

import { retryWaitMs } from "./client/backoff.js";
import { bearer, checkedFields, checkedId, checkedOptions } from "./client/checks.js";
import { BatchCommands } from "./client/batches.js";
import { CaucusError } from "./client/errors.js";
import { fetchJson } from "./client/http.js";
import { batchesOf, toJson } from "./client/json.js";
import { NodeList } from "./client/node_list.js";
import { SHARED_SIGNATURES } from "./client/signatures.js";
import { writeStream } from "./client/streams/stream_writer.js";
import { realTimers } from "./client/timers.js";
import { Upload } from "./client/upload.js";
import { httpUrlOf } from "./client/urls.js";
import { checkCalls, checkOptionTypes, checkSuperseded, warnOnce } from "./client/warnings.js";

export { CaucusError };
export { click, waitForDecision } from "./client/buttons.js";
export { visibleText } from "./client/visible_text.js";
// `verifyCheck` differs only in the type of its result.
export { signWebhook, verifyWebhook, verifyWebhook as verifyCheck } from "./webhook.js";

/** Import batch sizes, within the server's limits of 64 messages and 128 KiB for one request. */
const IMPORT_MESSAGES_MAX = 64;
const IMPORT_BYTES_MAX = 120 * 1024;
const PATIENCE_MS = 30_000;
/** The long-poll duration of the event feed. This is the server's maximum. */
const WAIT_S = 30;
/** The default and the maximum size of a page of the event feed. */
const EVENTS_DEFAULT = 100;
const EVENTS_MAX = 500;
/** The request timeout, which exceeds the longest time that the server takes to respond. */
const RESPONSE_MS = (WAIT_S + 15) * 1000;
/**
 * Id fields are validated so that an accidental `undefined` is not interpreted as "all" or as the API key's own
 * identity.
 */
const ID_FIELDS = ["conv", "user", "from", "id", "code"];
const ID_LISTS = ["members", "users", "ids"];
const REMOVALS = ["conv.delete", "conv.leave", "conv.remove"];

/** Validates an id and encodes it as a URL path segment. */
function part(id) {
  return encodeURIComponent(checkedId(id));
}

/** Returns the HTTP base URL, which must be absolute and have neither credentials nor a query. */
function checkedUrl(url) {
  const base = httpUrlOf(url);
  if (!/^https?:\/\/[^/?@]+(\/[^?]*)?$/i.test(base))
    throw new TypeError("url must look like http://127.0.0.1:8080 or https://host.example/chat");
  return new URL(base).href.replace(/\/$/, "");
}

function query(fields) {
  const given = Object.entries(fields).filter(([, value]) => (value ?? "") !== "");
  return given.length > 0 ? `?${new URLSearchParams(given)}` : "";
}

export class CaucusServer extends BatchCommands {
  #options;
  #headers;
  #nodes;

  constructor(options) {
    super();
    if (!options?.key)
      throw new TypeError(
        "CaucusServer needs an API key in {url, key}; create one with `caucus admin key add NAME --role ROLE`",
      );
    const {
      url,
      key,
      patienceMs = PATIENCE_MS,
      fetch = globalThis.fetch,
      timers = realTimers,
      random = Math.random,
    } = options;
    checkedOptions(
      { ...options, patienceMs: 0 }, // `patienceMs` may be Infinity, so skip its check
      "url",
      "key",
      "user",
      "patienceMs",
      "fetch",
      "timers",
      "random",
    );
    checkOptionTypes(this, options, { patienceMs: "number?", fetch: "function?" });
    this.#nodes = new NodeList([url].flat().map(checkedUrl), timers);
    this.#options = { key, patienceMs, fetch, timers, random };
    this.#headers = { Authorization: bearer(key, "the key") };
    // Throw on `user: undefined` rather than falling back to the API key's broader permissions.
    if ("user" in options) this.#headers["Caucus-User"] = checkedId(options.user, "the acting user");
  }

  asUser(user) {
    const server = new CaucusServer({ ...this.#options, url: this.#nodes.current, user });
    server.#nodes = this.#nodes; // shares the failover state
    return server;
  }

  // -- commands (the generated ones are in client/commands.js) ----------------

  async stream(conv, pieces, options = {}) {
    const persist = (op, fields) => this._write(op, fields);
    return writeStream({ persist, timers: this.#options.timers }, conv, pieces, options);
  }

  async upload(conv, file, options = {}) {
    const { fetch, timers, random, patienceMs } = this.#options;
    return new Upload(conv, file, {
      ...checkedOptions(options, "name", "cid", "onProgress", "onRetry", "signal"),
      fetch: this.#nodes.repeating(fetch),
      timers,
      random,
      patienceMs,
      findTarget: () => ({ base: "", headers: this.#headers }),
    }).run();
  }

  async fileLinks(ids) {
    const { links } = await super.fileLinks(ids);
    return { links: links.map(link => ({ ...link, url: this.#nodes.current + link.path })) };
  }

  async importMessages(conv, messages) {
    checkedId(conv);
    let added = 0;
    for (const batch of batchesOf(messages, IMPORT_MESSAGES_MAX, IMPORT_BYTES_MAX))
      added += (await super.importMessages(conv, batch)).added;
    return added;
  }

  async command(op, fields = {}) {
    const { as } = checkedFields(fields);
    if (as && as !== (this.#headers["Caucus-User"] ?? as))
      throw new TypeError("the `as` field differs from the user passed to asUser()");
    return (await this.#try("POST", "commands", { op, rid: 1, ...fields })).ok;
  }

  // -- events -----------------------------------------------------------------

  async *events(options = {}) {
    const { after = "", save, types } = checkedOptions(options, "after", "save", "types");
    for (let cursor = after, isBehind = false; ; ) {
      const page = await this.#ask(
        "GET",
        `events${query({
          after: cursor,
          types: types?.join(","),
          // The rate-limit cost grows with `limit`, even if the page is empty.
          limit: isBehind ? EVENTS_MAX : undefined,
          // Without a cursor, do not long-poll: get the current position and save it immediately.
          wait_s: cursor ? WAIT_S : 0,
        })}`,
        undefined,
        Infinity,
      );
      for (const event of page.events) {
        yield event;
        await save?.(event.cursor);
      }
      if (page.next !== (page.events.at(-1)?.cursor ?? cursor)) await save?.(page.next);
      cursor = page.next;
      isBehind = page.events.length >= EVENTS_DEFAULT;
    }
  }

  // -- webhooks ---------------------------------------------------------------

  async putWebhook(name, options = {}) {
    const { check = {} } = checkedOptions(options, "url", "types", "conversations", "check");
    checkedOptions(check, "timeout_ms", "on_failure");
    const { webhooks } = await this.#try("PUT", `webhooks/${part(name)}`, options);
    return webhooks.find(webhook => webhook.name === name);
  }

  async webhooks() {
    return this.#ask("GET", "webhooks");
  }

  async rewindWebhook(name, to) {
    return this.#ask("POST", `webhooks/${part(name)}/rewind`, { to });
  }

  async deleteWebhook(name) {
    await this.#ask("DELETE", `webhooks/${part(name)}`);
  }

  // -- requests ---------------------------------------------------------------

  _read(op, fields, options) {
    return this._write(op, fields, options);
  }

  async _write(op, fields, options) {
    const command = { op, ...fields, ...options };
    for (const name of ID_FIELDS.filter(name => name in command)) checkedId(command[name], name);
    for (const name of ID_LISTS) command[name]?.forEach(id => checkedId(id, name));
    const { ok } = await this.#ask("POST", "commands", command);
    checkSuperseded(this, command, ok);
    return ok ?? {};
  }

  async #ask(method, path, fields, patienceMs = this.#options.patienceMs) {
    const { timers, random } = this.#options;
    const end = timers.now() + patienceMs;
    const isRemoval = method === "DELETE" || REMOVALS.includes(fields?.op);
    for (let tries = 1; ; ++tries)
      try {
        // For deletions, disable the automatic retry on other nodes, so that `tries` counts every attempt.
        return await this.#try(method, path, fields, !isRemoval);
      } catch (error) {
        // Treat this as success: an earlier attempt probably did the deletion, but its response was lost.
        if (isRemoval && tries > 1 && ["conv_not_found", "not_member", "user_not_found"].includes(error.code))
          return {};
        const waitMs = retryWaitMs(error, tries, random);
        if (!error.retry || timers.now() + waitMs > end) throw error;
        // A wrong host or port is indistinguishable from an outage, and some callers retry indefinitely.
        if (error.code === "disconnected" || patienceMs === Infinity)
          warnOnce(this.#nodes, `retrying a request: ${error.message} (${error.code})`);
        await new Promise(resolve => timers.set(resolve, waitMs));
      }
  }

  #try(method, path, fields, mayRepeat = false) {
    const { fetch } = this.#options;
    const send = mayRepeat ? this.#nodes.repeating(fetch) : this.#nodes.once(fetch);
    const hasBody = method !== "GET";
    return fetchJson(send, `/api/v1/${path}`, {
      method,
      signal: AbortSignal.timeout(RESPONSE_MS),
      redirect: "manual", // after 301, `fetch` would turn a POST into a GET
      headers: { ...this.#headers, ...(hasBody && { "Content-Type": "application/json" }) },
      ...(hasBody && { body: toJson(fields ?? {}) }),
    });
  }
}

checkCalls(CaucusServer, {
  ...SHARED_SIGNATURES,
  asUser: { user: "string" },
  command: { op: "string", fields: "object?" },
  events: { options: "object?" },
  putWebhook: { name: "string", options: "object" },
  webhooks: {},
  rewindWebhook: { name: "string", to: "number" },
  deleteWebhook: { name: "string" },
});
