// The user's state in the open thread: whether the user follows the thread, and which replies are unread.

import { messageSeqOf } from "../client/mentions.js";
import { StaleGuard } from "../client/stale_guard.js";
import { hasOmittedReplies } from "../client/threads.js";
import { t } from "../i18n/i18n.js";

/** Follows or unfollows a thread, and shows the result. Returns whether the change succeeded. */
export function setFollowing(store, { conv, thread }, isOn) {
  return store.attempt(async () => {
    await (isOn ? store.client.followThread(conv, thread) : store.client.unfollowThread(conv, thread));
    store.emit("problem", { text: isOn ? t("You are following this thread.") : t("You unfollowed this thread.") });
  });
}

export class ThreadState {
  /** Undefined until loaded, and if the server does not support following threads. */
  isFollowing;
  /** True while the read position is being fetched. */
  isLoading = false;
  #store;
  #guard = new StaleGuard();
  #isStale = true;
  /** The seq after the read position. Set only while the conversation's `unreadReplies` lacks some unread replies. */
  #unreadFrom;

  constructor(store, thread) {
    this.#store = store;
    this.conv = store.openConv;
    this.thread = thread;
  }

  /** The seq at which the unread replies begin, or undefined. */
  get firstUnread() {
    return this.#unreadFrom ?? this.#listed.map(messageSeqOf)[0];
  }

  get #listed() {
    return this.#store.unreadRepliesOf(this.#store.current, this.thread);
  }

  /** Fetches the state unless it is current. Calls `onMoved()` if the response may change `firstUnread`. */
  load(onMoved) {
    const { conv, thread } = this;
    const { client, current: one, hasFollowedThreads } = this.#store;
    if (!this.#isStale || !hasFollowedThreads || client.state !== "online") return;
    this.#isStale = false;
    this.isLoading = this.isFollowing === undefined;
    const unsentMark = one.threadMarks[thread] ?? 0;
    const request = () => client.persist("thread.info", { conv, thread }).catch(() => ({}));
    this.#guard.runLatest(request, ({ following, read, unread }, changes) => {
      const first = one.unreadReplies.find(reply => reply.thread === thread);
      if (this.isLoading && unread > 0 && (!first || first.omitted)) {
        this.#unreadFrom = Math.max(read, unsentMark, thread) + 1;
        onMoved();
      }
      if (changes.size === 0) this.isFollowing = following;
      this.isLoading = false;
      this.#store.changed();
    });
  }

  /** Call this if a `thread.followed` event may have been missed. */
  invalidate() {
    this.#isStale = true;
    this.#store.changed();
  }

  /** Whether a reply before `seq` is unread. `excerpt` holds the loaded replies. */
  hasUnreadBefore(seq, excerpt) {
    const from = this.#unreadFrom;
    if (!from) return this.#listed.some(reply => !reply.target && reply.seq < seq);
    return (excerpt.hasOlder && excerpt.base >= from) || excerpt.lines.some(line => from <= line.seq && line.seq < seq);
  }

  /** Marks the replies up to `seq` as read. `isAtEnd` means that no later reply exists. */
  markSeen(seq, isAtEnd) {
    const { client, current: one } = this.#store;
    if (hasOmittedReplies(one, this.thread)) this.#unreadFrom = this.firstUnread;
    if (seq >= this.#unreadFrom) {
      this.#unreadFrom = seq + 1;
      client._markThreadAt(one, this.thread, seq);
    }
    if (this.#unreadFrom && !isAtEnd) return;
    this.#unreadFrom = undefined;
    const unseen = this.#listed.find(reply => messageSeqOf(reply) > seq);
    client.markThreadRead(this.conv, this.thread, unseen && unseen.seq - 1);
  }

  async toggleFollowing() {
    const isOn = !this.isFollowing;
    if (await setFollowing(this.#store, this, isOn)) this.#set(isOn);
  }

  takeFollowed({ conv, thread, following }) {
    if (conv === this.conv && thread === this.thread) this.#set(following);
  }

  /** A reply or a mention can make the user a follower, and the server sends no event for that. */
  takeEntries(entries) {
    const { me } = this.#store;
    const mayFollow = ({ thread, from, mentions }) => thread === this.thread && (from === me || mentions?.includes(me));
    if (!this.isFollowing && entries.some(mayFollow)) this.invalidate();
  }

  #set(isFollowing) {
    this.isFollowing = isFollowing;
    if (!isFollowing) this.#unreadFrom = undefined;
    this.#guard.record("following");
    this.#store.changed();
  }
}
