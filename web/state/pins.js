// The pinned messages of the open conversation. The list is reloaded whenever one of them changes.

import { StaleGuard } from "../client/stale_guard.js";

export class Pins {
  /** The pinned messages, newest first. */
  messages = [];
  #client;
  #onChange;
  #conv = null;
  #isLoaded = false;
  #guard = new StaleGuard();

  constructor(client, onChange) {
    this.#client = client;
    this.#onChange = onChange;
    client.on("ready", () => this.#isLoaded || this.#load());
    client.on("restarted", ({ conv }) => conv === this.#conv && this.#load());
    client.on("expired", ({ conv, log }) => {
      if (conv === this.#conv && this.messages.some(({ seq }) => seq < log.firstSeq)) this.#load();
    });
    client.on("entries", ({ conversation, entries, changed }) => {
      const isAboutPin = ({ ev, pinned, seq, target = seq }) => ev === "message.pinned" || pinned || this.has(target);
      if (conversation.conv !== this.#conv) return;
      const news = [...changed, ...entries];
      news.forEach(({ seq, target = seq }) => this.#guard.record(target));
      if (news.some(isAboutPin)) this.#load();
    });
  }

  /** Whether the message with this seq is pinned. */
  has(seq) {
    return this.messages.some(message => message.seq === seq);
  }

  /** Switches to the conversation that the user has opened, or to none (null). */
  open(conv) {
    if (conv === this.#conv) return;
    this.#conv = conv;
    this.messages = [];
    this.#load();
  }

  #load() {
    this.#isLoaded = false;
    this.#guard.cancel();
    if (this.#conv === null || this.#client.state !== "online") return;
    const apply = (messages, changed) => {
      if (messages.some(({ seq }) => changed.has(seq))) return this.#load();
      this.#isLoaded = true;
      this.messages = messages;
      this.#onChange();
    };
    // A failed load is retried when a pin changes or the client reconnects.
    this.#guard.run(() => this.#loadPages(this.#conv), apply).catch(() => {});
  }

  async #loadPages(conv, before) {
    const { messages, more } = await this.#client.pins(conv, { before });
    return more ? [...messages, ...(await this.#loadPages(conv, messages.at(-1)?.seq ?? before))] : messages;
  }
}
