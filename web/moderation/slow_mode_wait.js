// Computes how long a member must wait before their next message, in a group with slow mode. Only the messages that were
// sent in slow mode count. If that is unknown, the server decides, and a text that it refuses is kept as "Not sent".

import { isMessage } from "../client/entries.js";

/**
 * @typedef {{seq: number, ts: number, ev?: string, from?: string, hook?: string, imported?: boolean, role?: string,
 *   slow_mode_s?: number}} Line
 */

/** `client.nodeTime()` can be this far ahead of the server, which reports its time in whole seconds. */
const CLOCK_ERROR_MS = 1000;
const PAGE_MAX = 100;
const LOOKUP_PAGES_MAX = 3;

/** @param {{slowModeS: number, role: string} | null} group */
export const isSlowed = group => group !== null && group.slowModeS > 0 && group.role === "member";

/**
 * Returns the user's latest message that was certainly sent in slow mode. Deleted messages and thread replies count too.
 * @param {Line[]} lines a part of the history, at whose end slow mode is on
 * @param {string} user
 */
function findCounted(lines, user) {
  /** The user's latest message that the next change of settings, going backwards, applies to. */
  let latest;
  let hasChanged = false;
  for (let i = lines.length - 1; i >= 0; --i) {
    const line = lines[i];
    if (line.ev === "conv.updated" && line.role === undefined) {
      if (latest && line.slow_mode_s) return latest;
      [latest, hasChanged] = [undefined, true];
    } else if (isMessage(line) && line.from === user && !line.imported && !line.hook) {
      if (!hasChanged) return line;
      latest ??= line;
    }
  }
  return undefined; // a change does not name the settings before it
}

export class SlowModeWait {
  #client;
  #onChange;
  /**
   * Conversation -> the latest message that counts. `sentAt` is its time according to `nodeTime`.
   * @type {WeakMap<object, {ts: number, sentAt: number}>}
   */
  #counted = new WeakMap();
  #lookedUp = new WeakSet();

  /**
   * @param {any} client
   * @param {() => void} onChange
   */
  constructor(client, onChange) {
    this.#client = client;
    this.#onChange = onChange;
    // Another device may have sent a message that this client skips when it catches up.
    for (const name of ["ready", "restarted"]) client.on(name, () => (this.#lookedUp = new WeakSet()));
  }

  /**
   * Returns 0 if the user may send now, and Infinity if the wait has not begun, because a message is still unsent.
   * @param {any} group
   */
  secondsIn(group) {
    if (!isSlowed(group)) return 0;
    const unsent = this.#client.outbox.of(group.conv).filter((/** @type {any} */ { state }) => state !== "failed");
    if (unsent.length > 0) return Infinity;
    const since = this.#client.nodeTime() - group.slowModeS * 1000;
    // While the log is catching up, it may lack the change that has turned slow mode on.
    if (group.log.missing === 0) {
      this.#count(group, group.log.lines);
      this.#lookUp(group, since - CLOCK_ERROR_MS);
    }
    return Math.max(0, Math.ceil(((this.#counted.get(group)?.sentAt ?? since) - since) / 1000));
  }

  /**
   * Remembers the message that starts the wait, because a later change of settings can hide that it counts.
   * @param {object} group
   * @param {Line[]} lines
   */
  #count(group, lines) {
    const { ts = 0 } = findCounted(lines, this.#client.me) ?? {};
    if (ts > (this.#counted.get(group)?.ts ?? 0))
      this.#counted.set(group, { ts, sentAt: Math.min(ts + CLOCK_ERROR_MS, this.#client.nodeTime()) });
  }

  /**
   * Reads the history back to the time `since`, if the user's latest message may be missing from the loaded part.
   * @param {any} group
   * @param {number} since
   */
  async #lookUp(group, since) {
    const { log, conv } = group;
    const isComplete = log.repliesBase <= log.base && (!log.hasOlder || log.lines[0]?.ts < since);
    if (isComplete || this.#lookedUp.has(group) || this.#client.state !== "online") return;
    this.#lookedUp.add(group);
    /** @type {Line[]} */
    const lines = [];
    for (let pages = 0, before = log.seen + 1; pages < LOOKUP_PAGES_MAX; ++pages) {
      const page = await this.#client.history(conv, { before, limit: PAGE_MAX }).catch(() => null);
      lines.unshift(...(page?.messages ?? []));
      if (!page?.more || lines[0]?.ts < since || findCounted(lines, this.#client.me)) break;
      before = page.from_seq;
    }
    this.#count(group, lines);
    this.#onChange();
  }
}
