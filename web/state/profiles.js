// The names of people. A view just asks for a name, and gets the id until the
// profile is here. All names that one redraw lacks share one request.

import { isEnglish, isolate, t } from "../i18n/i18n.js";
import { foldName } from "../ui/names.js";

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
  #profiles;
  /** user -> normalised name (see `foldName`) */
  #folded = new Map();
  /** normalised name or id -> Set of the users who have it */
  #holders = new Map();

  /** `profiles` is the profile cache of the SDK's store. */
  constructor(client, profiles) {
    this.#client = client;
    this.#profiles = profiles;
    profiles.on("added", ({ user, name }) => {
      this.#folded.set(user, foldName(name || user));
      for (const key of [this.#folded.get(user), foldName(user)])
        this.#holders.set(key, (this.#holders.get(key) ?? new Set()).add(user));
    });
    profiles.on("removed", ({ user }) => {
      for (const key of [this.#folded.get(user), foldName(user)]) {
        const holders = this.#holders.get(key);
        if (holders?.delete(user) && holders.size === 0) this.#holders.delete(key);
      }
      this.#folded.delete(user);
    });
  }

  /** Returns {name, about, avatar?, disabled?}. A text is "" if it is not set or not loaded yet. */
  get(user) {
    this.#profiles.want(user);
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
    const { name, removed } = this.get(user);
    if (removed) return formerMember();
    if (!name || name === user) return user;
    const folded = this.#folded.get(user);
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
    users.forEach(user => this.#profiles.want(user));
    await null; // lets the rest of this render add users to the batch
    await this.#profiles.loader.flush();
  }

  /** Loads a profile again, however fresh it is. */
  reload(user) {
    this.#profiles.expire(user);
    return this.load([user]);
  }

  /** Searches for users on the server, and caches their profiles. Returns {profiles, more}. */
  search(query) {
    return this.#profiles.fetch(() => this.#client.searchUsers(query));
  }

  /** Updates the user's own profile. */
  async setOwn(fields) {
    await this.#profiles.fetch(() => this.#client.setProfile(fields), Array.of);
  }
}
