// The user's contacts. The server sends no event when another device changes
// them, so the contacts dialog reloads the list when it opens.

import { UserList } from "./user_list.js";

export class Contacts extends UserList {
  #client;
  #presence;
  #loading = null;

  constructor(client, presence, onChange) {
    super(onChange);
    this.#client = client;
    this.#presence = presence;
  }

  /** Loads all contacts with their presence. Concurrent calls share one load. */
  load() {
    this.#loading ??= this.loadPages(async range => {
      const request = () => this.#client.contacts(range);
      const { contacts, next } = await this.#presence.fetch(request, page => page.contacts);
      return { users: contacts.map(({ user }) => user), next };
    }).finally(() => (this.#loading = null));
    return this.#loading;
  }

  async add(user) {
    await this.#presence.fetch(() => this.#client.addContact(user), Array.of);
    this.set(user, true);
    if (!this.loaded) await this.load();
  }

  async remove(user) {
    await this.#client.removeContact(user);
    this.set(user, false);
    if (!this.loaded) await this.load();
  }
}
