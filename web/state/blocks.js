// The people whom the user blocks. The node still delivers their messages in
// groups, so the page folds them.

import { realTimers } from "../client/timers.js";

const PAGE = 100;
const RETRY_MS = 3000;

export class Blocks {
  #client;
  #onChange;
  #timers;
  #users = new Set();
  /** user -> on: what has changed since the newest load began. */
  #changes = new Map();
  /** The messages that the user has chosen to read. */
  #unfolded = new Set();

  constructor(client, onChange, timers = realTimers) {
    this.#client = client;
    this.#onChange = onChange;
    this.#timers = timers;
    client.on("block", ({ user, on }) => this.#takeChange(user, on));
    for (const name of ["ready", "heads"]) // events may have been missed
      client.on(name, () => client.knows("block.list") && this.#load());
  }

  get users() {
    return [...this.#users].sort();
  }

  save() {
    return this.users;
  }

  restore(users) {
    this.#users = new Set(users);
  }

  has(user) {
    return this.#users.has(user);
  }

  /** Whether a blocked person has written the message, or has made its hook. */
  hasAuthorOf({ from, hook_creator }) {
    return this.has(from) || this.has(hook_creator);
  }

  /** Whether the page hides the words of this message. */
  folds(message) {
    const { conv, seq, deleted } = message;
    return (
      this.hasAuthorOf(message) &&
      deleted === undefined &&
      this.#client.conversations.get(conv)?.kind !== "direct" &&
      !this.#unfolded.has(`${conv} ${seq}`)
    );
  }

  /** Returns [[reaction, users]] without blocked people: a reaction can be a word. */
  shownReactionsOf({ reactions = {} }) {
    return Object.entries(reactions)
      .map(([reaction, users]) => [reaction, users.filter(user => !this.has(user))])
      .filter(([, users]) => users.length > 0);
  }

  unfold({ conv, seq }) {
    this.#unfolded.add(`${conv} ${seq}`);
    this.#onChange();
  }

  add(user) {
    return this.#takeAnswer(this.#client.block(user), user, true);
  }

  remove(user) {
    return this.#takeAnswer(this.#client.unblock(user), user, false);
  }

  /** An event that comes before the answer may be newer. */
  async #takeAnswer(answer, user, on) {
    let isOvertaken = false;
    const stopListening = this.#client.on("block", event => (isOvertaken ||= event.user === user));
    await answer.finally(stopListening);
    if (!isOvertaken) this.#takeChange(user, on);
  }

  #takeChange(user, on) {
    this.#changes.set(user, on);
    if (on) this.#users.add(user);
    else this.#users.delete(user);
    this.#onChange();
  }

  async #load() {
    const changes = (this.#changes = new Map());
    const isNewest = () => changes === this.#changes;
    try {
      const users = await this.#loadPages();
      if (!isNewest()) return;
      this.#users = new Set(users);
      changes.forEach((on, user) => this.#takeChange(user, on));
      this.#onChange();
    } catch ({ code, retry, retry_after_ms }) {
      if (retry && code !== "disconnected")
        this.#timers.set(() => isNewest() && this.#load(), Math.max(RETRY_MS, retry_after_ms));
    }
  }

  async #loadPages() {
    const users = [];
    let after;
    do {
      const page = await this.#client.blocks({ limit: PAGE, after });
      users.push(...page.users);
      after = page.next;
    } while (after !== undefined);
    return users;
  }
}
