// Computes how long a member must wait before their next message, in a group with slow mode.

import { isMessage } from "../client/entries.js";

/** @typedef {{ev?: string, from?: string, ts: number, imported?: boolean}} Line */

/** `client.nodeTime()` can be this far ahead of the server, which reports its time in whole seconds. */
const CLOCK_ERROR_MS = 1000;
/** The filter `own` also returns the polls in which the user has voted. */
const LOOKUP_LIMIT = 10;

/** @param {{slowModeS: number, role: string} | null} group */
export const isSlowed = group => group !== null && group.slowModeS > 0 && group.role === "member";

export class SlowModeWait {
  #client;
  #onChange;
  /** Conversation -> the time of the user's latest message that the server has named. @type {WeakMap<object, number>} */
  #lookedUp = new WeakMap();

  /**
   * @param {any} client
   * @param {() => void} onChange
   */
  constructor(client, onChange) {
    this.#client = client;
    this.#onChange = onChange;
    // Another device may have sent a message that this client skips when it catches up.
    for (const name of ["ready", "restarted"]) client.on(name, () => (this.#lookedUp = new WeakMap()));
  }

  /**
   * Returns 0 if the user may send now, and Infinity if the wait has not begun, because a message is still unsent.
   * @param {any} group
   */
  secondsIn(group) {
    if (!isSlowed(group)) return 0;
    const unsent = this.#client.outbox.of(group.conv).filter((/** @type {any} */ { state }) => state !== "failed");
    if (unsent.length > 0) return Infinity;
    const since = this.#client.nodeTime() - group.slowModeS * 1000 - CLOCK_ERROR_MS;
    this.#lookUp(group, since);
    const sentAt = Math.max(this.#findSentAt(group.log.lines), this.#lookedUp.get(group) ?? 0);
    return Math.min(group.slowModeS, Math.max(0, Math.ceil((sentAt - since) / 1000)));
  }

  /**
   * Deleted messages and thread replies count too.
   * @param {Line[]} lines
   */
  #findSentAt(lines) {
    return lines.findLast(line => isMessage(line) && line.from === this.#client.me && !line.imported)?.ts ?? 0;
  }

  /**
   * Asks the server for the user's latest message, if it may be missing from the loaded history.
   * @param {any} group
   * @param {number} since
   */
  async #lookUp(group, since) {
    const { log, conv } = group;
    const isComplete = log.repliesBase <= log.base && (!log.hasOlder || log.lines[0]?.ts < since);
    if (isComplete || this.#lookedUp.has(group) || this.#client.state !== "online") return;
    this.#lookedUp.set(group, 0);
    // If this fails, the server refuses an early message, and its text is kept as "Not sent".
    const page = await this.#client.history(conv, { filter: "own", limit: LOOKUP_LIMIT }).catch(() => null);
    this.#lookedUp.set(group, this.#findSentAt(page?.messages ?? []));
    this.#onChange();
  }
}
