// The store's data about users: profiles, presence, member lists and typing indicators. The server
// pushes the typing, presence and profile changes of a group's members only while the group is watched.

import { Emitter } from "../client/emitter.js";
import { Loader } from "../client/loader.js";
import { Members } from "./members.js";
import { Presence } from "./presence.js";
import { Profiles } from "./profiles.js";
import { EMPTY } from "./snapshots.js";

/**
 * Emits `change`, and `watching` {conv, isNew, unchangedMs} when the server has acknowledged a subscription to a
 * group's events. `isNew` is false if the subscription was only renewed, for example after a reconnect. The members'
 * profiles have not changed for `unchangedMs`.
 */
export class Users extends Emitter {
  #client;
  #typing = new Map();
  /** The group subscriptions sent to the server: conversation id -> {isActive, isNew}. */
  #groups = new Map();

  constructor(client, timers) {
    super();
    this.#client = client;
    const onChange = () => this.emit("change");
    this.presence = new Presence(client, { timers, onChange });
    this.profiles = new Profiles(client, { timers, onChange });
    this.members = new Members(client, { timers, onChange, presence: this.presence });
    this.groupWatches = new Loader({
      client,
      timers,
      load: ([conv]) => this.#watchGroup(conv),
      unload: conv => this.#groups.delete(conv) && client.unwatchGroup(conv).catch(() => {}),
    });
    client.cache.keep("caucus.profiles", this.profiles);
    client.cache.keep("caucus.members", this.members);
    this.profiles.on("added", () => client.cache.saveSoon());

    // A view may watch a conversation before the user has joined it, so load its data once the conversation appears.
    const seen = new WeakSet(client.conversations.values());
    client.on("conversation", conversation => {
      if (conversation.unknown || seen.has(conversation)) return;
      seen.add(conversation);
      this.groupWatches.reload(conversation.conv);
      this.members.receiptWatches.reload(conversation.conv);
    });
    // A `resync` from the server ends all group subscriptions, so renew them. The client reports a `resync` as an empty
    // `heads` event.
    client.on("heads", ({ heads }) => Object.keys(heads).length === 0 && this.groupWatches.reloadAll());
    client.on("typing", event => this.#setTyping(event));
  }

  typing(conv) {
    return this.#typing.get(conv) ?? EMPTY;
  }

  /** Whether the server has acknowledged the subscription to this group's typing and presence events. */
  isWatching(conv) {
    return this.#groups.get(conv)?.isActive === true;
  }

  async #watchGroup(conv) {
    if (this.#client.conversations.get(conv)?.kind !== "group" || !this.#client.knows("presence.watch")) return;
    const isNew = this.#groups.get(conv)?.isNew ?? true;
    this.#groups.set(conv, { isActive: false, isNew });
    const { profiles_unchanged_ms: unchangedMs = 0 } = await this.#subscribe(conv);
    if (!this.#groups.has(conv)) return;
    this.#groups.set(conv, { isActive: true, isNew: false });
    this.presence.watches.reloadAll(); // members' presence may have changed before the watch started
    this.emit("watching", { conv, isNew, unchangedMs });
  }

  /** Subscribes to a group. If a view has just left another group, the same command ends that subscription. */
  #subscribe(conv) {
    const replaces = [...this.#groups.keys()].find(other => other !== conv && this.groupWatches.isEnding(other));
    if (!replaces) return this.#client.request("presence.watch", { conv });
    this.#groups.delete(replaces);
    this.groupWatches.reload(replaces); // in case a view watches that group again before it is unloaded
    return this.#client.request("presence.watch", { conv, replaces }).catch(error => {
      this.#client.unwatchGroup(replaces).catch(() => {});
      throw error;
    });
  }

  #setTyping({ conv, user, on }) {
    const users = this.typing(conv);
    if (user === this.#client.me || on === users.includes(user)) return;
    this.#typing.set(conv, Object.freeze(on ? [...users, user] : users.filter(id => id !== user)));
    this.emit("change");
  }
}
