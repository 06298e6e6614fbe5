// The user's block list. The server still delivers group messages from blocked users, so the web client
// collapses them.

import { Loader } from "../client/loader.js";
import { StaleGuard } from "../client/stale_guard.js";
import { realTimers } from "../client/timers.js";
import { UserList } from "./user_list.js";

export class Blocks extends UserList {
  #client;
  #guard = new StaleGuard();
  /** Collapsed messages that the user has expanded, as "CONV SEQ". */
  #unfolded = new Set();
  /** The server's digest of the list, or null after any change. With it, the server need not send the list again. */
  #digest = null;
  #changes = 0;

  constructor(client, onChange, timers = realTimers) {
    super(onChange);
    this.#client = client;
    client.on("block", ({ user, on }) => {
      this.#guard.record(user);
      this.set(user, on);
    });
    const loader = new Loader({ client, timers, load: () => this.#load() });
    // Reload the block list after a reconnect (`ready`) or after the server has skipped events (`heads`).
    for (const name of ["ready", "heads"])
      client.on(name, () => {
        if (client.knows("block.list")) loader.request("blocks");
        loader.flush();
      });
  }

  async #load() {
    const [known, changes] = [this.#digest, this.#changes];
    let digest;
    await this.loadPages(async range => {
      const page = await this.#client.blocks({ ...range, ...(known && { known }) });
      ({ digest } = page);
      return page.unchanged ? { users: this.users } : page;
    });
    this.#digest = (changes === this.#changes && digest) || null;
  }

  set(user, isListed) {
    this.#digest = null;
    ++this.#changes;
    super.set(user, isListed);
  }

  /** Saves the list in the offline cache. The digest comes second, because restoring the list resets it. */
  keepIn(cache) {
    cache.keep("blocks", this);
    cache.keep("blocks_digest", { save: () => this.#digest, restore: digest => (this.#digest = digest) });
  }

  save() {
    return this.users;
  }

  restore(users) {
    users.forEach(user => this.set(user, true));
  }

  /** Whether a blocked user wrote the message, or created the incoming webhook that posted it. */
  hasAuthorOf({ from, hook_creator }) {
    return this.has(from) || this.has(hook_creator);
  }

  /** Whether the message is collapsed because its author is blocked. */
  folds(message) {
    const { conv, seq, deleted } = message;
    return (
      this.hasAuthorOf(message) &&
      deleted === undefined &&
      this.#client.conversations.get(conv)?.kind !== "direct" &&
      !this.#unfolded.has(`${conv} ${seq}`)
    );
  }

  /** Returns [[reaction, users]] without blocked users, because a reaction can be arbitrary text. */
  shownReactionsOf({ reactions = {} }) {
    return Object.entries(reactions)
      .map(([reaction, users]) => [reaction, users.filter(user => !this.has(user))])
      .filter(([, users]) => users.length > 0);
  }

  unfold({ conv, seq }) {
    this.#unfolded.add(`${conv} ${seq}`);
    this.onChange();
  }

  add(user) {
    return this.#change(() => this.#client.block(user), user, true);
  }

  remove(user) {
    return this.#change(() => this.#client.unblock(user), user, false);
  }

  async #change(request, user, on) {
    await this.#guard.run(request, (_, changed) => changed.has(user) || this.set(user, on));
  }
}
