// A set of user ids that the server returns in pages. Base class of Contacts and Blocks.

import { StaleGuard } from "../client/stale_guard.js";

/** The longest possible list. A server that allows only smaller pages lowers the limit. */
const PAGE = 1000;

export class UserList {
  loaded = false;
  #users = new Set();
  #guard = new StaleGuard();

  constructor(onChange) {
    this.onChange = onChange;
  }

  get users() {
    return [...this.#users].sort();
  }

  has(user) {
    return this.#users.has(user);
  }

  /** Adds or removes a user locally. A load that is in flight will not undo this change. */
  set(user, isListed) {
    this.#guard.record(user);
    if (isListed) this.#users.add(user);
    else this.#users.delete(user);
    this.onChange();
  }

  /** Replaces the set. `loadPage({limit, after})` resolves with {users, next?}. */
  loadPages(loadPage) {
    const loadFrom = async after => {
      const { users, next } = await loadPage({ limit: PAGE, after });
      return next === undefined ? users : [...users, ...(await loadFrom(next))];
    };
    return this.#guard.run(
      () => loadFrom(),
      (users, changed) => {
        this.#users = new Set([...users, ...changed].filter(user => !changed.has(user) || this.has(user)));
        this.loaded = true;
        this.onChange();
      },
    );
  }
}
