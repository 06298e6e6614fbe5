// The pinned messages of the open conversation. The page loads them
// again when one of them changes.

export class Pins {
  /** The newest first. */
  messages = [];
  #client;
  #onChange;
  #conv = null;
  /** The newest load, until it has succeeded. */
  #loading = null;

  constructor(client, onChange) {
    this.#client = client;
    this.#onChange = onChange;
    client.on("ready", () => this.#loading && this.#load());
    client.on("restarted", ({ conv }) => conv === this.#conv && this.#load());
    client.on("expired", ({ conv, log }) => {
      if (conv === this.#conv && this.messages.some(({ seq }) => seq < log.firstSeq)) this.#load();
    });
    client.on("entries", ({ conversation, entries, changed }) => {
      const isAboutPin = ({ ev, pinned, seq, target = seq }) => ev === "message.pinned" || pinned || this.has(target);
      if (conversation.conv !== this.#conv) return;
      const news = [...changed, ...entries];
      news.forEach(({ seq, target = seq }) => this.#loading?.changed.add(target));
      if (news.some(isAboutPin)) this.#load();
    });
  }

  /** Whether the message with this seq is pinned. */
  has(seq) {
    return this.messages.some(message => message.seq === seq);
  }

  /** Call this with the conversation that the user has opened, or null. */
  open(conv) {
    if (conv === this.#conv) return;
    this.#conv = conv;
    this.messages = [];
    this.#load();
  }

  async #load() {
    const loading = { changed: new Set() };
    this.#loading = loading;
    if (this.#conv === null || this.#client.state !== "online") return; // `ready` loads them
    const messages = [];
    try {
      let page;
      do {
        page = await this.#client.pins(this.#conv, { before: messages.at(-1)?.seq });
        messages.push(...page.messages);
      } while (page.more);
    } catch {
      return; // the next change or connection loads them
    }
    if (this.#loading !== loading) return; // a newer load is under way
    if (messages.some(({ seq }) => loading.changed.has(seq))) return this.#load(); // the answer may be older than that change
    this.#loading = null;
    this.messages = messages;
    this.#onChange();
  }
}
