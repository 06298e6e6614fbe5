// The mentions that the user has opened while earlier messages are unread. The server stores one read position per
// conversation, which cannot skip those messages, so only this device knows.

import { messageSeqOf } from "../client/mentions.js";

/** Beyond this number, the oldest mention counts as unread again. */
const OPENED_MAX = 200;

/** @typedef {{conv: string, start: number, mentioned: {seq: number, target: number | undefined}[]}} Conversation */

/** @type {(one: Conversation, seq: number) => string} */
const keyOf = ({ conv, start }, seq) => [conv, start, seq].join(" ");

export class OpenedMentions {
  /** @type {string[]} */
  #keys = [];
  #cache;

  /** @param {any} cache the SDK's offline cache */
  constructor(cache) {
    this.#cache = cache;
    cache.keep("opened_mentions", this);
  }

  /**
   * Call this when a jump has reached a message. Returns whether the message has an unread mention.
   * @param {Conversation} one
   * @param {number} seq
   */
  add(one, seq) {
    const mention = one.mentioned.find(other => messageSeqOf(other) === seq);
    if (!mention) return false;
    this.#keys = [...this.#keys, keyOf(one, mention.seq)].slice(-OPENED_MAX);
    this.#cache.saveSoon();
    return true;
  }

  /**
   * @param {Conversation} one
   * @param {{seq: number}} mention an item of `one.mentioned`
   */
  has(one, { seq }) {
    return this.#keys.includes(keyOf(one, seq));
  }

  save() {
    return this.#keys;
  }

  /** @param {string[]} keys */
  restore(keys) {
    this.#keys = keys;
  }
}
