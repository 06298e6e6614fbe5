// A node with the stored data of one size, behind a slow link. All text and all ids come from the seed.
import assert from "node:assert/strict";
import { appendFileSync } from "node:fs";
import { rootCertificates } from "node:tls";
import { exchange } from "../../tests/process/lib/contract/contract_http.mjs";
import { Receiver } from "../../tests/process/lib/receiver.mjs";
import { wordAt } from "../../tests/process/lib/traffic/long_history.mjs";
import { Random } from "../../tests/process/lib/traffic/random.mjs";
import { upload } from "../../tests/process/lib/uploads.mjs";
import { parallel, until } from "../../tests/process/lib/wait.mjs";
import { Server } from "../../tests/process/visibility/server.mjs";
import { isIndexed } from "../node_usage.mjs";
import { ROUND_TRIP_MS } from "./floor.mjs";
import { Link } from "./link.mjs";

/** @typedef {{ user: string, token: string }} Account */
/** @typedef {Record<string, any>} Fields */

const USUAL = {
  members: 100,
  conversations: 500,
  unread: 100,
  events: 500,
  messages: 5600,
  replies: 500,
  listed: 50,
  imported: 1000,
  fileBytes: 300e3,
};

/** The multiples of the usual size. `tiny` is for smoke tests. */
export const SCALES = { tiny: 0.1, usual: 1, large: 10 };

/**
 * @template T
 * @param {number} length
 * @param {(index: number) => T} make
 */
export const times = (length, make) => Array.from({ length }, (_, index) => make(index));

/**
 * @template T
 * @param {T[]} list
 */
const batchesOf = list => times(Math.ceil(list.length / 64), i => list.slice(64 * i, 64 * i + 64));

/**
 * `ann` is in all conversations. `olga` is only in the large group `team`, which both own, and has written two of
 * its messages. `friend` writes what ann has not read. The names are those that tests/process/visibility expects.
 */
export class Dataset {
  /** @type {any} */
  server = new Server();
  link = new Link(ROUND_TRIP_MS);
  /** The node's URL through the link. */
  url = "";
  /** @type {Record<string, Account>} */
  accounts = {};
  /** @type {string[]} */
  members = [];
  /** Ann's small groups, least recently active first. @type {string[]} */
  groups = [];
  /** @type {string[]} */
  files = [];
  /** @type {any} */
  devices;
  /** The seq of a poll in `team`, in which all members have voted. */
  poll = 0;
  /** The time before the messages that ann has not read. */
  feedStart = 0;
  /** @type {Map<string, Promise<any>>} */
  #shared = new Map();
  /** @type {(() => unknown)[]} */
  #closers = [];

  /**
   * @param {keyof typeof SCALES} size
   * @param {number} seed
   */
  constructor(size, seed) {
    this.size = size;
    this.random = new Random(seed);
    this.counts = /** @type {typeof USUAL} */ (
      Object.fromEntries(Object.entries(USUAL).map(([name, count]) => [name, count * SCALES[size]]))
    );
    this.team = `a:${this.newId()}`;
    /** A public group with all members and no history, for joining and leaving. */
    this.lobby = `a:${this.newId()}`;
    /** A group whose first message has all the other messages as replies. */
    this.forum = `a:${this.newId()}`;
    /** A word in every hundredth message of `team`. */
    this.keyword = this.newId();
  }

  get node() {
    return this.server.node;
  }

  /** Roughly how many records the node stores. */
  get records() {
    const { members, conversations, events, messages, replies } = this.counts;
    return 4 * members + 3 * conversations + events + messages + replies;
  }

  newId = () => `n${this.random.below(2 ** 48).toString(36)}${this.random.below(36 ** 4).toString(36)}`;
  newText = () => times(3 + this.random.below(16), () => wordAt(1 + this.random.below(5000))).join(" ");
  newFile = () => Buffer.from(new Uint32Array(this.counts.fileBytes / 4).map(() => this.random.below(2 ** 32)).buffer);

  /**
   * Sends commands as the backend, without the link. Returns their responses.
   * @param {Fields[]} commands
   * @returns {Promise<Fields[]>}
   */
  async runAll(commands) {
    const headers = { authorization: `Bearer ${this.server.backend.token}` };
    const pages = await parallel(batchesOf(commands), 4, async (/** @type {Fields[]} */ batch) => {
      /** @type {Fields[]} */
      const results = [];
      await until("the node to accept a batch", async () => {
        const open = [...batch.keys()].filter(i => !results[i]);
        const body = JSON.stringify(open.map(rid => ({ ...batch[rid], rid: rid + 1 })));
        const options = /** @type {any} */ ({ method: "POST", headers, body });
        const { status, text } = await exchange(`${this.node.http}/api/v1/commands`, options);
        assert.equal(status, 200, text);
        for (const { re, ok, err } of JSON.parse(text)) {
          assert(ok || err.retry, `${batch[re - 1].op}: ${JSON.stringify(err)}`);
          results[re - 1] = ok;
        }
        return open.every(i => results[i]);
      });
      return results;
    });
    return pages.flat();
  }

  /**
   * Sends one command without the link, as a user or else as the backend.
   * @param {string} op
   * @param {Fields} [fields]
   * @param {string} [as]
   */
  async run(op, fields, as) {
    return (await this.runAll([{ op, ...fields, as }]))[0];
  }

  /**
   * Sends a message to `team`, and returns its seq.
   * @param {string} as
   * @param {Fields} [fields]
   * @returns {Promise<number>}
   */
  async post(as, fields) {
    return (await this.run("msg.send", { ...this.newMessage(this.team), ...fields }, as)).seq;
  }

  /** @param {string} conv */
  newMessage = conv => ({ conv, cid: this.newId(), body: { text: this.newText() } });

  /**
   * Creates a user without a password.
   * @param {string} [conv] a group that the user joins
   */
  async newUser(conv) {
    const user = this.newId();
    await this.run("user.put", { user, restricted: false });
    if (conv) await this.run("conv.add", { conv, members: [user] });
    return user;
  }

  /**
   * Returns what `make` has returned for this key since the last `release`, such as an open connection.
   * @template T
   * @param {string} key
   * @param {() => Promise<T>} make
   * @param {(made: T) => unknown} [close]
   * @returns {Promise<T>}
   */
  async share(key, make, close) {
    if (!this.#shared.has(key)) {
      const made = make();
      this.#shared.set(key, made);
      if (close) this.#closers.push(() => made.then(close, () => {}));
    }
    return this.#shared.get(key);
  }

  /** Closes the clients of one interface, whose traffic would count for the next one. */
  async release() {
    this.#shared.clear();
    for (const close of this.#closers.splice(0).reverse()) await close();
  }

  async start() {
    await this.server.start({ "link-previews": "all", "call-url": "https://meet.example.org/{room}" });
    // Loading the trusted certificates is part of an email's cost, so there must be as many as in production.
    appendFileSync(this.server.smtp.file("cert.pem"), rootCertificates.join("\n"));
    // This webhook would read the event feed during all tasks.
    await this.server.operate("DELETE", "webhooks/crm");
    this.url = `http://127.0.0.1:${await this.link.open(this.node.port)}`;
    this.devices = await Receiver.start();
    await this.#addUsers();
    await this.#addLargeGroups();
    await this.#addSmallGroups();
    await this.#addLists();
    await until("the search index", () => isIndexed(this.node));
    // The indexer defers a shard's last few messages for up to a minute, unless a search needs them.
    await this.run("msg.search", { text: this.newId() }, "friend");
  }

  async stop() {
    await this.release();
    await this.devices?.stop();
    await this.server.stop();
  }

  async #addUsers() {
    for (const user of ["ann", "olga", "friend", "outsider"]) this.accounts[user] = await this.server.register(user);
    Object.assign(this.accounts, { root: this.server.root, backend: this.server.backend });
    this.members = times(this.counts.members, this.newId);
    await this.runAll(
      this.members.map(user => ({ op: "user.put", user, name: this.newText().slice(0, 11), restricted: false })),
    );
  }

  /**
   * @param {string} conv
   * @param {number} count
   * @param {(index: number) => Fields} fieldsOf
   */
  async #import(conv, count, fieldsOf) {
    const start = Date.now() - 86400e3;
    const all = times(count, i => ({
      from: this.random.pick(this.members),
      ts: start + i,
      cid: this.newId(),
      body: { text: this.newText() },
      ...fieldsOf(i),
    }));
    for (const messages of batchesOf(all)) await this.run("msg.import", { conv, messages });
  }

  async #addLargeGroups() {
    const { team, lobby, forum, members, counts } = this;
    const open = { public: true, open: true, team: true };
    await this.run("conv.put", { conv: team, title: "Team", ...open, members: ["ann", "olga", "friend", ...members] });
    await this.run("conv.put", { conv: lobby, title: "Lobby", ...open, members });
    await this.run("conv.put", { conv: forum, title: "Forum", team: true, members: ["ann", "friend"] });
    await this.#import(team, counts.messages, i => ({
      ...(i % 100 === 0 && { body: { text: `${this.keyword} ${this.newText()}` } }),
      ...((i === 1 || i === counts.messages / 2) && { from: "olga" }),
    }));
    await this.run("conv.update", { conv: team, members: ["ann", "olga"], role: "owner" });
    await this.#import(forum, 1, () => ({ from: "ann", body: { text: "The question" } }));
    await this.#import(forum, counts.replies, () => ({ reply_to: 1, thread_only: true }));
  }

  async #addSmallGroups() {
    const { conversations, unread, events } = this.counts;
    this.groups = times(conversations, () => `a:${this.newId()}`);
    const members = ["ann", "friend"];
    await this.runAll(this.groups.map(conv => ({ op: "conv.put", conv, title: conv.slice(2), team: true, members })));
    await this.runAll(this.groups.map(conv => ({ op: "msg.send", ...this.newMessage(conv), as: "ann" })));
    this.feedStart = Date.now();
    const newest = this.groups.slice(-unread);
    await this.runAll(times(events, i => ({ op: "msg.send", ...this.newMessage(newest[i % unread]), as: "friend" })));
  }

  /** Fills the lists that have their own command. */
  async #addLists() {
    const { team: conv, members } = this;
    const listed = members.slice(0, this.counts.listed);
    await this.runAll(listed.map(user => ({ op: "contact.add", user, as: "ann" })));
    const roots = await this.runAll(listed.map(() => ({ op: "msg.send", ...this.newMessage(conv), as: "ann" })));
    const reply = { op: "msg.send", mentions: ["ann"], thread_only: true, as: "friend" };
    await this.runAll(roots.map(({ seq }) => ({ ...reply, ...this.newMessage(conv), reply_to: seq })));
    await this.runAll(roots.slice(0, 20).map(({ seq }) => ({ op: "msg.pin", conv, seq, as: "ann" })));
    await this.runAll(roots.map(({ seq }, i) => ({ op: "msg.report", conv, seq, reason: "spam", as: listed[i] })));
    const blocked = times(listed.length, this.newId);
    await this.runAll(blocked.map(user => ({ op: "user.put", user, restricted: false })));
    await this.runAll(blocked.map(user => ({ op: "block.add", user, as: "ann" })));
    await this.run("conv.put", { conv, members: blocked });
    await this.runAll(batchesOf(blocked).map(users => ({ op: "conv.remove", conv, members: users, as: "ann" })));
    this.files.push(await upload(this.node, this.accounts.ann.token, this.newFile(), { conv, filename: "notes.bin" }));
    this.poll = await this.post("ann", { files: [{ id: this.files[0] }], actions: [{ id: "yes", label: "Yes" }] });
    await this.runAll(
      members.map(as => ({ op: "msg.act", conv, seq: this.poll, action: "yes", cid: this.newId(), as })),
    );
    await this.run("mark.read", { conv, seq: this.poll }, "ann");
  }
}
