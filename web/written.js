// Keeps what the user has written and the node does not have yet:
// drafts and unsent messages. The browser stores them over reloads, closed tabs
// and expired sessions, until the user logs out.

import { key_of } from "./place.js";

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
  /** cid -> {place, refused}: messages of this tab. All others in the storage
   * belong to other tabs. */
  #own = new Map();
  #last_place = 0;
  #forgotten = false;

  constructor(user, storage = localStorage) {
    this.#storage = storage;
    // User names have no slash.
    this.#unsent = `${key_of("unsent")}/${user}/`;
    this.#drafts = `${key_of("draft")}/${user}/`;
  }

  // -- unsent messages; `load` and `save` are a client's outbox_store ---------

  load() {
    return this.#adopt(() => true);
  }

  /** Messages that other tabs could not send for a while. This tab now sends
   * them too. */
  left_behind() {
    const limit = Date.now() - LEFT_AFTER_MS;
    return this.#adopt(({ at }) => at < limit);
  }

  #adopt(is_wanted) {
    const wanted = this.#read_all(this.#unsent).map(([, entry]) => entry)
      .filter(entry => !this.#own.has(entry.cid) && is_wanted(entry))
      .sort((a, b) => a.place - b.place);
    for (const { cid, place, refusal } of wanted) {
      this.#last_place = Math.max(this.#last_place, place);
      this.#own.set(cid, { place, refused: refusal !== undefined });
    }
    return wanted;
  }

  save(entries) {
    const gone = new Set(this.#own.keys());
    for (const entry of entries) {
      gone.delete(entry.cid);
      this.#save_one(entry);
    }
    for (const cid of gone) {
      this.#own.delete(cid);
      this.#storage.removeItem(this.#unsent + cid);
    }
  }

  #save_one(entry) {
    const refused = entry.refusal !== undefined;
    const known = this.#own.get(entry.cid);
    if (known?.refused === refused)
      return;
    const place = known?.place
      ?? (this.#last_place = Math.max(Date.now(), this.#last_place + 1));
    this.#own.set(entry.cid, { place, refused });
    this.#write(this.#unsent + entry.cid, { ...entry, place });
  }

  get is_full() {
    return this.#keys(this.#unsent).reduce(
      (sum, key) => sum + this.#storage.getItem(key).length, 0) > UNSENT_MAX;
  }

  // -- drafts -----------------------------------------------------------------

  /** {text, edited?: {message, text}}: the text of a new message, and a message
   * that is being edited, with its new text. */
  draft(conv) {
    return { text: "", ...this.#read(this.#drafts + conv) };
  }

  keep_draft(conv, { text, edited }) {
    const key = this.#drafts + conv;
    if (!text && !edited)
      return this.#storage.removeItem(key);
    if (this.#storage.getItem(key) === null)
      this.#drop_drafts(DRAFTS_MAX - 1);
    const cut = whole => whole.slice(0, DRAFT_MAX);
    this.#write(key, {
      text: cut(text), at: Date.now(),
      ...(edited && { edited: { ...edited, text: cut(edited.text) } }) });
  }

  /** Deletes all drafts but the newest `kept`. Returns how many are left. */
  #drop_drafts(kept) {
    const all = this.#read_all(this.#drafts).sort(([, a], [, b]) => b.at - a.at);
    for (const [key] of all.slice(kept))
      this.#storage.removeItem(key);
    return Math.min(all.length, kept);
  }

  // -- drafts and messages ----------------------------------------------------

  get is_empty() {
    return this.#keys(this.#unsent).length + this.#keys(this.#drafts).length
      === 0;
  }

  /** Deletes everything that the user has written here, and stores nothing
   * more: an edit under way may still fail. Called at logout. */
  forget() {
    this.#forgotten = true;
    for (const key of [...this.#keys(this.#unsent), ...this.#keys(this.#drafts)])
      this.#storage.removeItem(key);
  }

  /** Reports what other tabs do, until `signal` aborts. `on_gone(cid)`: a
   * message was sent or discarded. `on_draft(conv)`: a draft has changed. */
  follow({ on_gone, on_draft }, signal) {
    addEventListener("storage", ({ key, newValue }) => {
      if (key?.startsWith(this.#unsent) && newValue === null)
        on_gone(key.slice(this.#unsent.length));
      if (key?.startsWith(this.#drafts))
        on_draft(key.slice(this.#drafts.length));
    }, { signal });
  }

  #keys(prefix) {
    return Array.from({ length: this.#storage.length },
                      (_, i) => this.#storage.key(i))
      .filter(key => key?.startsWith(prefix));
  }

  #read_all(prefix) {
    return this.#keys(prefix).map(key => [key, this.#read(key)])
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
    if (this.#forgotten)
      return;
    for (let drafts = DRAFTS_MAX; ; drafts = this.#drop_drafts(drafts - 1))
      try {
        return this.#storage.setItem(key, JSON.stringify(value));
      } catch {
        if (drafts === 0)
          return;
      }
  }
}
