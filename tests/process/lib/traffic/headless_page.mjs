// Runs the real JavaScript SDK and the web client's state logic without a browser. The methods
// imitate the views in web/.
import WebSocket from "ws";
import { CaucusClient } from "../../../../clients/javascript/caucus.js";
import { Store } from "../../../../web/state/store.js";

class FocusedStore extends Store {
  get isLooking() {
    return !this.isIdle;
  }
}

export class HeadlessPage {
  #options;

  /// `options` are passed to CaucusClient.
  constructor(url, token, options) {
    this.#options = { url, token, WebSocket, roams: false, ...options };
    this.#load();
  }

  #load() {
    this.client = new CaucusClient(this.#options);
    this.store = new FocusedStore(this.client);
    this.store.on("change", () => this.#draw());
    this.look();
    // biome-ignore lint/correctness/noUnusedVariables: ??= reads it
    let settings; // notification settings, fetched once: the web client caches them for longer than a test runs
    this.store.on("messages", ({ conversation, messages }) => {
      if (
        this.client.state === "online" &&
        messages.some(({ from }) => from !== this.store.me) &&
        !(this.store.isLooking && conversation === this.store.current)
      )
        settings ??= this.client.notifications().catch(() => {});
    });
  }

  /// Imitates a render: looks up the users shown in the sidebar, header and timeline, and marks
  /// messages as read.
  #draw() {
    const { store } = this;
    store.profiles.bareNameOf(store.me);
    for (const conversation of store.sorted()) {
      store.titleOf(conversation);
      store.presenceOf(conversation.peer);
      if (conversation.last) store.profiles.authorOf(conversation.last);
    }
    if (store.current?.kind === "direct") store.wantContacts();
    store.presenceOf(store.current?.peer, { withLastSeen: true });
    for (const user of store.membersOf(store.openConv)?.keys() ?? []) store.presenceOf(user);
    for (const line of store.current?.log.lines ?? []) store.profiles.authorOf(line);
    if (store.isLooking && store.isPrepared(store.openConv)) store.markSeen();
  }

  connect() {
    this.client.connect();
  }
  disconnect() {
    this.client.close();
  }
  open(conv) {
    this.store.open(conv);
  }
  type() {
    this.client.typing(this.store.openConv, true);
  }
  scroll() {
    this.store.loadOlder(this.store.openConv);
  }
  search(text) {
    return this.client.searchMessages({ text });
  }

  look(where) {
    this.store.isIdle = where === "away";
    this.client.setActive(!this.store.isIdle);
    this.store.changed();
  }

  send(text) {
    this.store.send(text);
  }

  /// Edits the latest message in the open conversation.
  async edit(text) {
    const { conv, last } = this.client.conversations.get(this.store.openConv);
    await this.client.edit(conv, last.seq, { text });
  }

  /// Imitates closing the tab: discards all state except the URL, which identifies the open conversation.
  close() {
    const { openConv } = this.store;
    this.disconnect();
    this.#load();
    this.open(openConv);
  }
}
