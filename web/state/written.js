// Stores drafts, unsent messages and unsent changes to messages in localStorage. They survive reloads, closed tabs
// and expired sessions, and are deleted at logout.

import { keyOf } from "../base_url.js";
import { findStorage, MemoryStorage } from "../browser/storage.js";

/** The total size of unsent messages, in characters, beyond which the composer accepts no more.
 * Browsers allow about 5 million characters per origin. */
const UNSENT_MAX = 2_000_000;
/** Beyond this limit, or if the browser's storage is full, the oldest drafts
 * are deleted. */
const DRAFTS_MAX = 100;
/** Drafts are truncated to this many characters, which is far above the size limit of a message. */
const DRAFT_MAX = 100_000;
/** Another tab takes over an unsent message of this age, because the original tab may have been closed. */
export const LEFT_AFTER_MS = 5000;

/** An unsent message is saved again whenever this value changes. */
const versionOf = ({ refusal, isLocalOnly, isPlaceholder }) => [!refusal, !isLocalOnly, !isPlaceholder].join();

export class Written {
  #storage;
  #unsent;
  #drafts;
  #reserved;
  #placeholders;
  #changes;
  /** Idempotency key (`cid`) -> {order, version, isSaved} for this tab's messages. Other stored messages belong to
   * other tabs. */
  #own = new Map();
  /** The `cid` of each message that this tab has stored with `hold`, and not released yet. */
  #held = new Set();
  #lastOrder = 0;
  #forgotten = false;

  constructor(user, storage = findStorage("localStorage") ?? new MemoryStorage()) {
    this.#storage = storage;
    // User ids cannot contain a slash, so the prefixes of two users never overlap.
    this.#unsent = `${keyOf("unsent")}/${user}/`;
    this.#drafts = `${keyOf("draft")}/${user}/`;
    // Release 1.2.0 takes these keys for drafts of an unknown conversation. It ignores them, but deletes them at logout.
    this.#reserved = `${this.#drafts}/`;
    this.#placeholders = `${this.#reserved}placeholder/`;
    this.#changes = `${this.#reserved}change/`;
  }

  // -- unsent messages; `load`, `save` and `reread` are the SDK's `outboxStore` --

  load() {
    return this.#adopt(({ isHeld }) => !isHeld);
  }

  /** Stores a message that is not in the outbox yet. `save` replaces it. After a crash, `leftBehind` returns it. */
  hold(message) {
    const order = this.#own.get(message.cid)?.order ?? this.#nextOrder();
    this.#writeUnsent({ ...message, at: Date.now(), order, isHeld: true });
    if (this.#read(this.#unsent + message.cid)) this.#held.add(message.cid);
  }

  /** Ends a `hold`. Returns false if another tab has sent or discarded the message meanwhile. */
  release(cid) {
    return !this.#held.delete(cid) || this.#read(this.#unsent + cid) !== null;
  }

  #nextOrder() {
    return (this.#lastOrder = Math.max(Date.now(), this.#lastOrder + 1));
  }

  /** Takes over and returns the messages that other tabs have not sent within LEFT_AFTER_MS. */
  leftBehind() {
    const limit = Date.now() - LEFT_AFTER_MS;
    return this.#adopt(({ at, cid }) => at < limit && !this.#held.has(cid));
  }

  #adopt(isWanted) {
    const placeholders = this.#readAll(this.#placeholders).filter(([, { cid }]) => !this.#read(this.#unsent + cid));
    const wanted = [...this.#readAll(this.#unsent), ...placeholders]
      .map(([, entry]) => entry)
      .filter(entry => !this.#own.has(entry.cid) && isWanted(entry))
      .sort((a, b) => a.order - b.order);
    for (const entry of wanted) {
      const { cid, order } = entry;
      this.#lastOrder = Math.max(this.#lastOrder, order);
      this.#own.set(cid, { order, version: versionOf(entry), isSaved: true });
    }
    return wanted;
  }

  save(entries) {
    const gone = new Set(this.#own.keys());
    entries.forEach((entry, i) => {
      gone.delete(entry.cid);
      this.#saveOne(entry, entries[i - 1], entries[i + 1]);
    });
    for (const cid of gone) {
      this.#own.delete(cid);
      for (const prefix of [this.#placeholders, this.#unsent]) this.#storage.removeItem(prefix + cid);
    }
  }

  /** Returns the `order` of a new message, which may have been inserted in front of a saved one. */
  #orderBetween(previous, next) {
    const [low, high] = [previous, next].map(entry => this.#own.get(entry?.cid)?.order);
    return high ? (high + (low < high ? low : high - 1)) / 2 : this.#nextOrder();
  }

  #saveOne(entry, previous, next) {
    const version = versionOf(entry);
    const known = this.#own.get(entry.cid);
    if (known?.version === version || this.reread(entry) === null) return;
    const order = known?.order ?? this.#orderBetween(previous, next);
    this.#writeUnsent({ ...entry, order });
    this.#own.set(entry.cid, { order, version, isSaved: this.#readUnsent(entry.cid) !== null });
  }

  /** Placeholders are stored apart, because release 1.2.0 would send them as empty messages. */
  #writeUnsent(entry) {
    const { cid, isPlaceholder } = entry;
    this.#write((isPlaceholder ? this.#placeholders : this.#unsent) + cid, entry);
    if (this.#read(this.#unsent + cid)) this.#storage.removeItem(this.#placeholders + cid);
  }

  #readUnsent(cid) {
    return this.#read(this.#unsent + cid) ?? this.#read(this.#placeholders + cid);
  }

  /** Reads the storage directly, because a suspended tab receives `storage` events late or never. */
  reread({ cid }) {
    return this.#own.get(cid)?.isSaved ? this.#readUnsent(cid) : undefined;
  }

  get isFull() {
    return this.#keys(this.#unsent).reduce((sum, key) => sum + this.#storage.getItem(key).length, 0) > UNSENT_MAX;
  }

  // -- changes to messages (changes.js) ---------------------------------------

  /** Returns the unsent changes of all tabs, oldest first. */
  changes() {
    return this.#readAll(this.#changes)
      .map(([, change]) => change)
      .sort((a, b) => a.at - b.at);
  }

  /** Saves a change, or deletes it if `change` is null. Returns whether the storage has it. */
  keepChange(key, change) {
    this.#storage.removeItem(this.#changes + key);
    if (change) this.#write(this.#changes + key, change);
    return this.#read(this.#changes + key) !== null;
  }

  // -- drafts -----------------------------------------------------------------

  /** Returns {text, replyTo?, edited?: {message, text}}: the draft's text, the seq it replies to, and any
   * message being edited, with its new text. For a thread, `conv` is "CONV/SEQ". */
  draft(conv) {
    return { text: "", ...this.#read(this.#drafts + conv) };
  }

  draftKeys(prefix = "") {
    return this.#keys(this.#drafts + prefix)
      .filter(key => this.#isDraft(key))
      .map(key => key.slice(this.#drafts.length));
  }

  #isDraft(key) {
    return key?.startsWith(this.#drafts) && !key.startsWith(this.#reserved);
  }

  /** Saves a draft. `mayBeStored` means that the server may have a copy, so an empty draft is kept as a
   * pending deletion. `sentOver` is the server's version of the draft at the time this one was uploaded, and
   * `sentAfter` is the conversation's newest seq at that time. */
  keepDraft(conv, { text, edited, replyTo, mayBeStored, sentOver, sentAfter }) {
    const key = this.#drafts + conv;
    if (!text && !edited && !replyTo && !mayBeStored) return this.#storage.removeItem(key);
    if (this.#storage.getItem(key) === null) this.#dropDrafts(DRAFTS_MAX - 1);
    const cut = whole => whole.slice(0, DRAFT_MAX);
    this.#write(key, {
      text: cut(text),
      replyTo,
      mayBeStored,
      sentOver,
      sentAfter,
      at: Date.now(),
      ...(edited && { edited: { ...edited, text: cut(edited.text) } }),
    });
  }

  /** Deletes all drafts but the newest `kept`. Returns how many are left. */
  #dropDrafts(kept) {
    const all = this.#readAll(this.#drafts)
      .filter(([key]) => this.#isDraft(key))
      .sort(([, a], [, b]) => b.at - a.at);
    for (const [key] of all.slice(kept)) this.#storage.removeItem(key);
    return Math.min(all.length, kept);
  }

  // -- code shared by drafts and unsent messages ------------------------------

  get isEmpty() {
    return this.#allKeys.length === 0;
  }

  get #allKeys() {
    return [this.#unsent, this.#drafts].flatMap(prefix => this.#keys(prefix));
  }

  /** Deletes the user's drafts and unsent messages at logout. Also blocks further writes, because an edit
   * in flight could still fail and save its text as a draft. */
  forget() {
    this.#forgotten = true;
    for (const key of this.#allKeys) this.#storage.removeItem(key);
  }

  /** Listens for changes by other tabs until `signal` aborts. Calls `onGone(cid)` when a message was sent
   * or discarded, `onDraft(conv)` when a draft has changed, and `onChanges()` when `changes` has a new result. */
  follow({ onGone, onDraft, onChanges }, signal) {
    addEventListener(
      "storage",
      ({ key }) => {
        for (const prefix of [this.#unsent, this.#placeholders]) {
          const cid = key?.startsWith(prefix) && key.slice(prefix.length);
          if (cid && this.#readUnsent(cid) === null) onGone(cid);
        }
        if (this.#isDraft(key)) onDraft(key.slice(this.#drafts.length));
        if (key?.startsWith(this.#changes)) onChanges();
      },
      { signal },
    );
  }

  #keys(prefix) {
    return Array.from({ length: this.#storage.length }, (_, i) => this.#storage.key(i)).filter(key =>
      key?.startsWith(prefix),
    );
  }

  #readAll(prefix) {
    return this.#keys(prefix)
      .map(key => [key, this.#read(key)])
      .filter(([, value]) => value !== null);
  }

  #read(key) {
    try {
      return JSON.parse(this.#storage.getItem(key));
    } catch {
      return null;
    }
  }

  /** Stores a value, evicting old drafts if localStorage is full. If the value still does not fit, it is
   * not persisted and is lost when the tab closes. */
  #write(key, value) {
    if (this.#forgotten) return;
    for (let drafts = DRAFTS_MAX; ; drafts = this.#dropDrafts(drafts - 1))
      try {
        return this.#storage.setItem(key, JSON.stringify(value));
      } catch {
        if (drafts === 0) return;
      }
  }
}
