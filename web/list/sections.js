// Decides which conversations the list shows, and in which order.

import { t } from "../i18n/i18n.js";

const headings = () => ({ mentions: t("Mentions"), favourites: t("Favourites"), main: t("Conversations") });

export class Sections {
  #store;
  /** The Mentions section as last rendered, so that the open conversation stays there while the user reads it. */
  #mentioned = [];

  constructor(store) {
    this.#store = store;
  }

  /**
   * Returns the list's rows: Conversations, with a {heading} row before each section. `filter` is "all", "unread",
   * "direct" or "archive".
   */
  arrange(filter) {
    const store = this.#store;
    const { current } = store;
    if (filter === "archive") return store.sorted().filter(one => one.folder === "archive");
    const sections = { mentions: [], favourites: [], main: [] };
    const passes = {
      all: () => true,
      unread: one => store.hasUnread(one) || one === current,
      direct: one => one.kind === "direct" || one.groupDm,
    }[filter];
    for (const one of store.sorted().filter(passes)) sections[this.#sectionOf(one)]?.push(one);
    this.#mentioned = sections.mentions;
    if (sections.mentions.length + sections.favourites.length === 0) return sections.main;
    return Object.entries(sections).flatMap(([name, rows]) =>
      rows.length > 0 ? [{ heading: headings()[name] }, ...rows] : [],
    );
  }

  /** Returns the next (1) or previous (-1) unread conversation, preferring those whose messages notify the user. */
  findUnread(step) {
    const rows = this.arrange("all").filter(item => !item.heading);
    if (step < 0) rows.reverse();
    const index = rows.indexOf(this.#store.current);
    const others = [...rows.slice(index + 1), ...rows.slice(0, Math.max(0, index))];
    return others.find(one => this.#store.badgeOf(one) > 0) ?? others.find(one => this.#store.hasUnread(one));
  }

  #hasMention(one) {
    return this.#store.countMentions(one) > 0 && this.#store.badgeOf(one) > 0;
  }

  #sectionOf(one) {
    if (one === this.#store.current ? this.#mentioned.includes(one) : this.#hasMention(one)) return "mentions";
    const leavesArchive = one.folder === "archive" && (one === this.#store.current || this.#store.badgeOf(one) > 0);
    return leavesArchive ? "main" : one.folder;
  }
}
