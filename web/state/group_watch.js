// Watches the open group. Otherwise the node sends neither the presence, the
// typing nor the new names of its members.

const RETRY_MS = 1000;

export class GroupWatch {
  /** Whether the node has confirmed the watch. */
  isActive = false;
  #client;
  #onStarted;
  #timers;
  #conv = null;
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

  /** The open group, or null. */
  get conv() {
    return this.#conv;
  }

  /** Watches this conversation if it is a group, and no other one. */
  follow(conversation) {
    const conv = conversation?.kind === "group" && this.#client.knows("presence.watch")
      ? conversation.conv : null;
    if (conv === this.#conv)
      return;
    if (this.#conv) // at the latest, the watch ends with the connection
      this.#client.unwatchGroup(this.#conv).catch(() => {});
    this.#conv = conv;
    this.#isNew = true;
    this.#start();
  }

  async #start() {
    const conv = this.#conv;
    this.#timers.clear(this.#timer);
    this.isActive = false;
    if (!conv || this.#client.state !== "online")
      return;
    try {
      await this.#client.watchGroup(conv);
      if (conv !== this.#conv)
        return;
      this.isActive = true;
      this.#onStarted(conv, this.#isNew);
      this.#isNew = false;
    } catch ({ retry, retry_after_ms = 0 }) {
      if (retry && conv === this.#conv)
        this.#timer = this.#timers.set(() => this.#start(),
                                       Math.max(RETRY_MS, retry_after_ms));
    }
  }
}
