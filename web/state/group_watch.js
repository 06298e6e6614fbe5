// Watches the open group. Otherwise the node sends neither the presence, the
// typing nor the new names of its members. Also watches the other person of an
// empty direct conversation, who becomes a partner only with the first message.

const RETRY_MS = 1000;

export class GroupWatch {
  /** Whether the node has confirmed the watch. */
  isActive = false;
  #client;
  #onStarted;
  #timers;
  #conv = null;
  #peer = null;
  #timer = null;
  #isNew = false;

  /** `onStarted(conv, isNew)`: events come from now on, so load what has changed
   * before. `isNew`: the group was closed before. */
  constructor(client, { onStarted, timers }) {
    this.#client = client;
    this.#onStarted = onStarted;
    this.#timers = timers;
    client.on("ready", () => this.#start());
    // Without heads, it stands for `resync`, which ends the watch.
    client.on("heads", ({ heads }) => Object.keys(heads).length === 0 && this.#start());
  }

  /** The watched conversation, or null. */
  get conv() {
    return this.#conv;
  }

  /** Watches this conversation if it needs that, and no other one. */
  follow(conversation) {
    const { kind, peer, last } = conversation ?? {};
    const needsWatch = kind === "group" || (peer && (!last || conversation.conv === this.#conv));
    const conv = needsWatch && this.#client.knows("presence.watch") ? conversation.conv : null;
    if (conv === this.#conv) return;
    if (this.#conv)
      // at the latest, the watch ends with the connection
      (this.#peer ? this.#client.unwatch([this.#peer]) : this.#client.unwatchGroup(this.#conv)).catch(() => {});
    this.#conv = conv;
    this.#peer = peer;
    this.#isNew = true;
    this.#start();
  }

  async #start() {
    const conv = this.#conv;
    this.#timers.clear(this.#timer);
    this.isActive = false;
    if (!conv || this.#client.state !== "online") return;
    try {
      await (this.#peer ? this.#client.watch([this.#peer]) : this.#client.watchGroup(conv));
      if (conv !== this.#conv) return;
      this.isActive = true;
      this.#onStarted(conv, this.#isNew);
      this.#isNew = false;
    } catch ({ retry, retry_after_ms = 0 }) {
      if (retry && conv === this.#conv)
        this.#timer = this.#timers.set(() => this.#start(), Math.max(RETRY_MS, retry_after_ms));
    }
  }
}
