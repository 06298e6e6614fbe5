// The pinned messages of the open conversation. Each conversation's list is cached until one of its messages changes.

import { isAboutPin } from "../client/entries.js";

export class Pins {
  /** The pinned messages, newest first. */
  messages = [];
  #client;
  #onChange;
  #conv = null;
  /** Conversation -> {messages}, or while loading {changed: the seqs of the messages that have changed meanwhile}. */
  #lists = new WeakMap();

  constructor(client, onChange) {
    this.#client = client;
    this.#onChange = onChange;
    for (const name of ["ready", "conversation"]) client.on(name, () => this.#load());
    client.on("restarted", conversation => this.#invalidate(conversation));
    client.on("expired", conversation => {
      if (this.#lists.get(conversation)?.messages?.some(({ seq }) => seq < conversation.log.firstSeq) ?? true)
        this.#invalidate(conversation);
    });
    client.on("removed", ({ conv }) => {
      if (conv === this.#conv) this.messages = [];
    });
    client.on("entries", ({ conversation, entries, changed }) => {
      const news = [...changed, ...entries];
      const targets = news.map(({ seq, target = seq }) => target);
      const list = this.#lists.get(conversation);
      list?.changed?.push(...targets);
      if (news.some(isAboutPin) || list?.messages?.some(({ seq }) => targets.includes(seq)))
        this.#invalidate(conversation);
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
    this.messages = this.#lists.get(this.#current)?.messages ?? [];
    this.#load();
  }

  get #current() {
    return this.#client.conversations.get(this.#conv);
  }

  #invalidate(conversation) {
    this.#lists.delete(conversation);
    this.#load();
  }

  /** Loads the open conversation's list if necessary. A failed load is retried when a conversation changes. */
  async #load() {
    const conversation = this.#current;
    if (!conversation?.mayHavePins || this.#lists.has(conversation) || this.#client.state !== "online") return;
    const loading = { changed: [] };
    this.#lists.set(conversation, loading);
    const messages = await this.#loadPages(conversation.conv).catch(({ retry }) => (retry ? null : []));
    if (this.#lists.get(conversation) !== loading) return;
    if (!messages) return void this.#lists.delete(conversation);
    if (messages.some(({ seq }) => loading.changed.includes(seq))) return this.#invalidate(conversation);
    this.#lists.set(conversation, { messages });
    if (conversation === this.#current) this.messages = messages;
    this.#onChange();
  }

  async #loadPages(conv, before) {
    const { messages, more } = await this.#client.pins(conv, { before });
    return more ? [...messages, ...(await this.#loadPages(conv, messages.at(-1)?.seq ?? before))] : messages;
  }
}
