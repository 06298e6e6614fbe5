// The user's contacts, as the page knows them. Other devices can
// change them and no event says so, so the page loads them again when needed.

const PAGE = 100;

export class Contacts {
  /** Sorted names; null until they are loaded. */
  #names = null;
  #client;
  #handlers;
  #loading = null;

  /** `expectRows`: as that of `Presence`; `onChange()`: the list has
   * changed. */
  constructor(client, { expectRows, onChange }) {
    this.#client = client;
    this.#handlers = { expectRows, onChange };
  }

  get loaded() {
    return this.#names !== null;
  }

  get names() {
    return this.#names ?? [];
  }

  has(user) {
    return this.names.includes(user);
  }

  /** Loads all contacts. If a load is already running, waits for that one. */
  load() {
    this.#loading ??= this.#load().finally(() => {
      this.#loading = null;
    });
    return this.#loading;
  }

  async #load() {
    const names = [];
    let after;
    do {
      const takeRows = this.#handlers.expectRows();
      const page = await this.#client.contacts({ limit: PAGE, after });
      takeRows(page.contacts);
      names.push(...page.contacts.map(({ user }) => user));
      after = page.next;
    } while (after !== undefined);
    this.#set(names);
  }

  async add(user) {
    const takeRows = this.#handlers.expectRows();
    takeRows([await this.#client.addContact(user)]);
    await this.#change(names => [...new Set([...names, user])]);
  }

  async remove(user) {
    await this.#client.removeContact(user);
    await this.#change(names => names.filter(name => name !== user));
  }

  /** Changes the list. Waits for a running load first, because its pages may
   * lack the change. */
  async #change(next) {
    await this.#loading?.catch(() => {});
    if (this.loaded) this.#set(next(this.#names));
    else await this.load();
  }

  #set(names) {
    this.#names = names.sort();
    this.#handlers.onChange();
  }
}
