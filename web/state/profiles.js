// The names of people. A view just asks for a name, and gets the id until the
// profile is here. All names that one redraw lacks share one request.

import { realTimers } from "../client/timers.js";
import { isEnglish, isolate, t } from "../i18n/i18n.js";
import { foldName } from "../ui/names.js";

/** The node's limit for `profile.get`. */
const BATCH_MAX = 100;
/** No event says when somebody gets another name whose presence the page does
 * not hear, for example a former member, or while the page is offline. */
const FRESH_MS = 10 * 60_000;
const RETRY_MS = 3000;
/** Beyond this, the page forgets the profiles that no view has used lately. */
const KEPT_MAX = 5000;
/** The client's cache has those that were loaded last. */
const CACHED_MAX = 1000;
/** Names that imitate what the page itself writes: "Ann (@ann)", "(bot) CI", or "You". */
const IMITATION = /@|\(bot|^(you|former member)?$/;
/** A Cyrillic or Greek letter beside a Latin one: many of them look the same. */
const MIXED_SCRIPTS = /[a-z][\p{sc=Cyrl}\p{sc=Grek}]|[\p{sc=Cyrl}\p{sc=Grek}][a-z]/u;

export const formerMember = () => t("Former member");

/** Like IMITATION, for the words of the reader's language. */
function imitatesTranslation(folded) {
  return (
    !isEnglish() &&
    (folded.includes(foldName(`(${t("bot")}`)) || [t("You"), formerMember()].map(foldName).includes(folded))
  );
}

export class Profiles {
  #client;
  #onChange;
  #timers;
  /** user -> {name, about, folded, changed}. `changed` is a count of changes. */
  #profiles = new Map();
  /** A folded name or id -> the users who have it. */
  #holders = new Map();
  #askedAt = new Map();
  #wanted = new Set();
  #changes = 0;
  #loading = null;
  #isPaused = false;

  constructor(client, onChange, timers = realTimers) {
    this.#client = client;
    this.#onChange = onChange;
    this.#timers = timers;
    client.on("profile", profile => this.#store([profile], ++this.#changes));
    // In a large group, this is the only sign that somebody was removed.
    client.on("entries", ({ entries }) => {
      for (const { ev, from } of entries) if (ev === "conv.member_removed") this.#askedAt.delete(from);
    });
    // A phone reconnects too often to load all names each time.
    client.on("ready", ({ resumed }) => (resumed ? onChange() : this.doubt()));
    client.on("heads", () => this.doubt());
  }

  /** Call this when events may have been missed. Names in use are loaded again. */
  doubt(isAffected = () => true) {
    [...this.#askedAt.keys()].filter(isAffected).forEach(user => this.#askedAt.delete(user));
    this.#onChange();
  }

  /** Returns {name, about, avatar?, disabled?}. A text is "" if it is not set or not loaded yet. */
  get(user) {
    this.#want(user);
    return this.#profiles.get(user) ?? { name: "", about: "" };
  }

  /** Nobody should wait for an answer from somebody who cannot log in. */
  nameOf(user) {
    const name = this.#uniqueNameOf(user);
    return this.get(user).disabled ? t("{name} (disabled)", { name }) : name;
  }

  /** "Ann Lee", or "Ann Lee (@ann2)" if somebody else whom the page knows has
   * this name or id. */
  #uniqueNameOf(user) {
    const { name, folded, removed } = this.get(user);
    if (removed) return formerMember();
    if (!name || name === user) return user;
    const isAmbiguous =
      this.#holders.get(folded).size > 1 ||
      IMITATION.test(folded) ||
      imitatesTranslation(folded) ||
      MIXED_SCRIPTS.test(folded);
    return isAmbiguous ? `${isolate(name)} (${isolate(`@${user}`)})` : name;
  }

  /** A hook chooses any name, so its name never comes without the mark. */
  authorOf({ from, hook }) {
    return hook ? t("(bot) {name}", { name: hook }) : this.nameOf(from);
  }

  /** The name alone, for places that show the id anyway. */
  bareNameOf(user) {
    const { name, removed } = this.get(user);
    return removed ? formerMember() : name || user;
  }

  /** "" if the profile is not here. It does not load one. */
  loadedNameOf(user) {
    return this.#profiles.get(user)?.name ?? "";
  }

  /** False if the profile is not here. It does not load one. */
  isRemoved(user) {
    return this.#profiles.get(user)?.removed === true;
  }

  /** Waits for names, for a text that cannot be redrawn. Never fails. */
  async load(users) {
    users.forEach(user => this.#want(user));
    await this.#loading;
  }

  /** Loads a profile again, however fresh it is. */
  reload(user) {
    this.#askedAt.delete(user);
    return this.load([user]);
  }

  /** Call this before a request whose answer has profiles. Returns the function
   * that takes them, except those that a change has overtaken. */
  expectRows() {
    const asked = this.#changes;
    return profiles =>
      this.#store(
        profiles.filter(({ user }) => (this.#profiles.get(user)?.changed ?? 0) <= asked),
        asked,
      );
  }

  #store(profiles, changed) {
    this.#trim();
    for (const { user, name, about, avatar, removed, disabled } of profiles) {
      const folded = foldName(name || user);
      this.#forget(user);
      this.#profiles.set(user, { name, about, avatar, folded, removed, disabled, changed });
      this.#askedAt.set(user, this.#timers.now());
      for (const key of [folded, foldName(user)])
        this.#holders.set(key, (this.#holders.get(key) ?? new Set()).add(user));
    }
    this.#onChange();
  }

  save() {
    return [...this.#profiles]
      .slice(-CACHED_MAX)
      .map(([user, { folded, changed, ...profile }]) => ({ ...profile, user, about: "" }));
  }

  restore(profiles) {
    this.#store(profiles, 0);
    this.doubt();
  }

  /** Changes the user's own profile. */
  async setOwn(fields) {
    const takeRows = this.expectRows();
    takeRows([await this.#client.setProfile(fields)]);
  }

  #isFresh(user) {
    return this.#timers.now() - (this.#askedAt.get(user) ?? -Infinity) < FRESH_MS;
  }

  #want(user) {
    if (
      !user ||
      this.#isFresh(user) ||
      this.#isPaused ||
      this.#client.state !== "online" ||
      !this.#client.knows("profile.get")
    )
      return;
    this.#askedAt.set(user, this.#timers.now());
    this.#wanted.add(user);
    this.#loading ??= Promise.resolve().then(() => this.#loadWanted());
  }

  async #loadWanted() {
    const failed = [];
    let pauseMs = RETRY_MS;
    while (this.#wanted.size > 0) {
      const users = [...this.#wanted].slice(0, BATCH_MAX);
      users.forEach(user => this.#wanted.delete(user));
      const takeRows = this.expectRows();
      try {
        const { profiles } = await this.#client.profiles(users);
        takeRows(profiles);
      } catch (error) {
        // the ids stay on the screen
        if (error.code === "disconnected") users.forEach(user => this.#askedAt.delete(user));
        else if (error.retry) failed.push(...users);
        pauseMs = Math.max(pauseMs, error.retry_after_ms ?? 0);
      }
    }
    this.#loading = null;
    if (failed.length > 0) this.#askAgain(failed, pauseMs);
  }

  #askAgain(users, pauseMs) {
    this.#isPaused = true;
    users.forEach(user => this.#askedAt.delete(user));
    this.#timers.set(() => {
      this.#isPaused = false;
      this.#onChange();
    }, pauseMs);
  }

  #trim() {
    if (this.#profiles.size <= KEPT_MAX) return;
    for (const user of this.#profiles.keys()) if (!this.#isFresh(user)) this.#forget(user);
  }

  #forget(user) {
    for (const key of [this.#profiles.get(user)?.folded, foldName(user)]) {
      const holders = this.#holders.get(key);
      if (holders?.delete(user) && holders.size === 0) this.#holders.delete(key);
    }
    this.#profiles.delete(user);
    this.#askedAt.delete(user);
  }
}
