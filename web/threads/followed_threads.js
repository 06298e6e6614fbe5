// The data of the Threads view. Events keep the loaded threads up to date, so a reply in one of them costs no request.

import { changed, isMessage, textChangeOf } from "../client/entries.js";
import { StaleGuard } from "../client/stale_guard.js";
import { countReplies, mayOmitThreads } from "../client/threads.js";

export const keyOf = ({ conv, thread }) => `${conv} ${thread}`;

export class FollowedThreads {
  isLoading = false;
  /** The error of the latest request, or null. */
  error = null;
  /** The cursor of the next page, if there is one. */
  next;
  #store;
  /** key -> a thread as in `thread.list`. Null until the first page has loaded. */
  #threads = null;
  #guard = new StaleGuard();
  #lacksThread = false;

  /** Runs until `signal` aborts. */
  constructor(store, signal) {
    this.#store = store;
    const on = (name, handler) => signal.addEventListener("abort", store.client.on(name, handler));
    signal.addEventListener("abort", () => this.#guard.cancel());
    for (const name of ["ready", "heads", "restarted"]) on(name, () => this.reload());
    on("entries", ({ conversation, entries, changed }) => this.#takeEntries(conversation, [...changed, ...entries]));
    on("stream", ({ conversation, message }) => this.#takeEntries(conversation, [textChangeOf(message)]));
    on("conversation", one => this.#apply(() => this.#dropFetchedCounts(one)));
    on("mentioned", () => this.#loadNew());
    on("thread.followed", event => (event.following ? this.#loadNew() : this.remove(event)));
    store.client.flushMarks();
    this.reload();
  }

  /** [{conv, thread, root?, last?, ts, unread, mention}]: unread threads first, then by latest reply. */
  get rows() {
    const { conversations, state } = this.#store.client;
    const threads = this.#threads ?? (state === "online" ? new Map() : this.#findCached());
    return [...threads.values()]
      .filter(({ conv }) => conversations.get(conv)?.unknown === false)
      .map(item => this.#rowOf(item, conversations.get(item.conv)))
      .sort((a, b) => Math.sign(b.unread) - Math.sign(a.unread) || b.ts - a.ts);
  }

  #rowOf(item, one) {
    const [root, last] = [item.root, item.last].map(message =>
      message?.seq >= one.log.firstSeq ? message : undefined,
    );
    const replies = this.#store.unreadRepliesOf(one, item.thread);
    const isUnlisted = item.unread > 0 && mayOmitThreads(one);
    const counts = !isUnlisted && { unread: countReplies(replies), mention: replies.some(reply => reply.mention) };
    return { ...item, root, last, ts: (last ?? root)?.ts ?? 0, ...counts };
  }

  /** The offline cache holds only the unread threads. */
  #findCached() {
    const threads = new Map();
    for (const { conv, log, unreadReplies } of this.#store.sorted())
      for (const { thread, seq } of unreadReplies)
        threads.set(keyOf({ conv, thread }), { conv, thread, root: log.at(thread), last: log.at(seq) });
    return threads;
  }

  reload() {
    this.#load(undefined, ({ next }) => {
      this.#threads = new Map();
      this.next = next;
    });
  }

  loadMore() {
    if (!this.isLoading)
      this.#load(this.next, ({ next }) => {
        this.next = next;
      });
  }

  remove(thread) {
    this.#apply(() => this.#threads.delete(keyOf(thread)));
  }

  /** Merges the first page into the list, to add a thread that is newly followed or has become active. */
  #loadNew() {
    if (this.isLoading) this.#lacksThread = true;
    else if (this.#threads) this.#load(undefined, () => {});
  }

  #load(before, onPage) {
    const store = this.#store;
    if (store.client.state !== "online" || !store.hasFollowedThreads) return;
    const request = async () => {
      const page = await store.client.persist("thread.list", { before });
      await Promise.allSettled(page.threads.map(({ conv }) => store.client.known(conv)));
      return page;
    };
    this.isLoading = true;
    this.#lacksThread = false;
    this.error = null;
    store.changed();
    this.#guard.runLatest(
      () => request().catch(error => ({ error })),
      ({ error = null, ...page }, missed) => {
        Object.assign(this, { isLoading: false, error });
        store.changed();
        if (error) return;
        onPage(page);
        for (const item of page.threads) this.#threads.set(keyOf(item), item);
        for (const one of store.sorted()) this.#dropFetchedCounts(one);
        for (const change of missed) change();
        if (this.#lacksThread) this.#loadNew();
      },
    );
  }

  /** Runs `change()` now, and again after a response that may predate the change. */
  #apply(change) {
    this.#guard.record(change);
    if (this.#threads) change();
    this.#store.changed();
  }

  /** Once `unreadReplies` has listed a thread, that list is more recent than the thread's fetched unread count. */
  #dropFetchedCounts({ conv, unreadReplies }) {
    for (const { thread } of unreadReplies) {
      const item = this.#threads.get(keyOf({ conv, thread }));
      if (item) item.unread = 0;
    }
  }

  #takeEntries({ conv }, entries) {
    const { me } = this.#store;
    this.#apply(() => {
      for (const item of this.#threads.values())
        if (item.conv === conv) for (const entry of entries) applyEntry(item, entry, me);
    });
    const isNew = ({ thread, participants }) =>
      participants?.includes(me) && !this.#threads?.has(keyOf({ conv, thread }));
    if (entries.some(isNew)) this.#loadNew();
  }
}

function applyEntry(item, entry, me) {
  const seq = entry.target ?? entry.seq;
  const isReply = isMessage(entry) && entry.thread === item.thread;
  if (item.root && (isReply || seq === item.thread)) item.root = changed(item.root, entry, me);
  if (seq === item.last?.seq) item.last = changed(item.last, entry, me);
  else if (isReply && seq > (item.last?.seq ?? 0)) item.last = entry;
}
