// Watches one large group. Otherwise the node sends neither the presence nor the
// new names of its members.

/** The node's limit for events about members: presence, names, typing and marks. */
const SMALL_GROUP_MAX = 100;
const RETRY_MS = 1000;

export function isLargeGroup(conversation) {
  return conversation?.members > SMALL_GROUP_MAX;
}

export class GroupWatch {
  #client;
  #onStarted;
  #timers;
  #conv = null;
  #timer = null;

  /** `onStarted(conv)`: events come from now on, so load what has changed before. */
  constructor(client, { onStarted, timers }) {
    this.#client = client;
    this.#onStarted = onStarted;
    this.#timers = timers;
    for (const name of ["ready", "heads"]) // a resync also ends the watch
      client.on(name, () => this.#start());
  }

  /** Watches this conversation if it is a large group, and no other one. */
  follow(conversation) {
    const conv = isLargeGroup(conversation) ? conversation.conv : null;
    if (conv === this.#conv)
      return;
    if (this.#conv) // at the latest, the watch ends with the connection
      this.#client.unwatchGroup(this.#conv).catch(() => {});
    this.#conv = conv;
    this.#start();
  }

  async #start() {
    const conv = this.#conv;
    this.#timers.clear(this.#timer);
    if (!conv || this.#client.state !== "online")
      return;
    try {
      await this.#client.watchGroup(conv);
      if (conv === this.#conv)
        this.#onStarted(conv);
    } catch ({ retry, retry_after_ms = 0 }) {
      if (retry && conv === this.#conv)
        this.#timer = this.#timers.set(() => this.#start(),
                                       Math.max(RETRY_MS, retry_after_ms));
    }
  }
}
