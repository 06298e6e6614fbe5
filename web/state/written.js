// Keeps what the user has written and the node does not have yet:
// drafts and unsent messages. The browser stores them over reloads, closed tabs
// and expired sessions, until the user logs out.

import { keyOf } from "../base_url.js";

/** In characters. Browsers store about 5 million for a site. Beyond this limit
 * the page accepts no further messages. */
const UNSENT_MAX = 2_000_000;
/** Beyond this limit, or if the browser's storage is full, the oldest drafts
 * are deleted. */
const DRAFTS_MAX = 100;
/** In characters. Longer drafts are cut; a message is far shorter anyway. */
const DRAFT_MAX = 100_000;
/** A message this old was not sent by its tab, which may be closed. */
const LEFT_AFTER_MS = 5000;

export class Written {
  #storage;
  #unsent;
  #drafts;
  /** cid -> {order, refused}: messages of this tab. All others in the storage
   * belong to other tabs. */
  #own = new Map();
  #lastOrder = 0;
  #forgotten = false;

  constructor(user, storage = localStorage) {
    this.#storage = storage;
    // User names have no slash.
    this.#unsent = `${keyOf("unsent")}/${user}/`;
    this.#drafts = `${keyOf("draft")}/${user}/`;
  }

  // -- unsent messages; `load` and `save` are a client's outboxStore ---------

  load() {
    return this.#adopt(() => true);
  }

  /** Messages that other tabs could not send for a while. This tab now sends
   * them too. */
  leftBehind() {
    const limit = Date.now() - LEFT_AFTER_MS;
    return this.#adopt(({ at }) => at < limit);
  }

  #adopt(isWanted) {
    const wanted = this.#readAll(this.#unsent)
      .map(([, entry]) => entry)
      .filter(entry => !this.#own.has(entry.cid) && isWanted(entry))
      .sort((a, b) => a.order - b.order);
    for (const { cid, order, refusal } of wanted) {
      this.#lastOrder = Math.max(this.#lastOrder, order);
      this.#own.set(cid, { order, refused: refusal !== undefined });
    }
    return wanted;
  }

  save(entries) {
    const gone = new Set(this.#own.keys());
    for (const entry of entries) {
      gone.delete(entry.cid);
      this.#saveOne(entry);
    }
    for (const cid of gone) {
      this.#own.delete(cid);
      this.#storage.removeItem(this.#unsent + cid);
    }
  }

  #saveOne(entry) {
    const refused = entry.refusal !== undefined;
    const known = this.#own.get(entry.cid);
    if (known?.refused === refused) return;
    const order = known?.order ?? (this.#lastOrder = Math.max(Date.now(), this.#lastOrder + 1));
    this.#own.set(entry.cid, { order, refused });
    this.#write(this.#unsent + entry.cid, { ...entry, order });
  }

  get isFull() {
    return this.#keys(this.#unsent).reduce((sum, key) => sum + this.#storage.getItem(key).length, 0) > UNSENT_MAX;
  }

  // -- drafts -----------------------------------------------------------------

  /** {text, replyTo?, edited?: {message, text}}: the text of a new message, the
   * seq that it answers, and a message that is being edited, with its new text.
   * For a thread, `conv` is "CONV/SEQ". */
  draft(conv) {
    return { text: "", ...this.#read(this.#drafts + conv) };
  }

  draftKeys(prefix = "") {
    return this.#keys(this.#drafts + prefix).map(key => key.slice(this.#drafts.length));
  }

  /** `mayBeStored`: the node may have a text, so an empty one counts too. `sentOver`: what
   * the node had when this text was sent to it. */
  keepDraft(conv, { text, edited, replyTo, mayBeStored, sentOver }) {
    const key = this.#drafts + conv;
    if (!text && !edited && !replyTo && !mayBeStored) return this.#storage.removeItem(key);
    if (this.#storage.getItem(key) === null) this.#dropDrafts(DRAFTS_MAX - 1);
    const cut = whole => whole.slice(0, DRAFT_MAX);
    this.#write(key, {
      text: cut(text),
      replyTo,
      mayBeStored,
      sentOver,
      at: Date.now(),
      ...(edited && { edited: { ...edited, text: cut(edited.text) } }),
    });
  }

  /** Deletes all drafts but the newest `kept`. Returns how many are left. */
  #dropDrafts(kept) {
    const all = this.#readAll(this.#drafts).sort(([, a], [, b]) => b.at - a.at);
    for (const [key] of all.slice(kept)) this.#storage.removeItem(key);
    return Math.min(all.length, kept);
  }

  // -- drafts and messages ----------------------------------------------------

  get isEmpty() {
    return this.#keys(this.#unsent).length + this.#keys(this.#drafts).length === 0;
  }

  /** Deletes everything that the user has written here, and stores nothing
   * more: an edit under way may still fail. Called at logout. */
  forget() {
    this.#forgotten = true;
    for (const key of [...this.#keys(this.#unsent), ...this.#keys(this.#drafts)]) this.#storage.removeItem(key);
  }

  /** Reports what other tabs do, until `signal` aborts. `onGone(cid)`: a
   * message was sent or discarded. `onDraft(conv)`: a draft has changed. */
  follow({ onGone, onDraft }, signal) {
    addEventListener(
      "storage",
      ({ key, newValue }) => {
        if (key?.startsWith(this.#unsent) && newValue === null) onGone(key.slice(this.#unsent.length));
        if (key?.startsWith(this.#drafts)) onDraft(key.slice(this.#drafts.length));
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

  /** Deletes old drafts if the storage is full. If that does not help, the
   * value is not stored and lasts only as long as the page. */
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
