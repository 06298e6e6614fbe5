// Type-ahead search for public groups that the user has not joined.

import { StaleGuard } from "../client/stale_guard.js";
import { errorText } from "../i18n/errors.js";
import { foldName } from "../ui/names.js";

const TYPING_PAUSE_MS = 150;
const PAGE = 100;
/** The user may have joined every group on a page. Finding a group beyond this many pages takes a longer query. */
const PAGES_MAX = 10;

/** Whether the user may list public groups and join them. */
export function listsGroups(client) {
  return client.hello.directory === "all" && ["find", "start"].every(right => client.rights.includes(right));
}

export class GroupSearch {
  isLoading = false;
  /** Why the last search has failed, or "". */
  problem = "";
  #client;
  #redraw;
  #guard = new StaleGuard();
  #timer = null;
  #text = "";
  #found = [];

  /** `redraw()` is called when results arrive from the server, and should call `find` again. */
  constructor(client, redraw) {
    this.#client = client;
    this.#redraw = redraw;
  }

  /** Returns the matching groups known so far. An empty text cancels the search. */
  find(typed) {
    const text = this.#client.state === "online" && listsGroups(this.#client) ? typed : "";
    if (text !== this.#text) {
      clearTimeout(this.#timer);
      this.#guard.cancel();
      this.#text = text;
      this.#found = this.#found.filter(({ title = "" }) => text && foldName(title).includes(foldName(text)));
      Object.assign(this, { isLoading: text !== "", problem: "" });
      if (text) this.#timer = setTimeout(() => this.#search(), TYPING_PAUSE_MS);
    }
    return this.#notJoined(this.#found);
  }

  #notJoined(groups) {
    return groups.filter(({ conv }) => !this.#client.conversations.has(conv));
  }

  #search() {
    this.#guard.run(
      isCurrent => this.#load(isCurrent).catch(error => ({ groups: [], problem: errorText(error) })),
      ({ groups, problem = "" }) => {
        this.#found = groups;
        Object.assign(this, { isLoading: false, problem });
        this.#redraw();
      },
    );
  }

  async #load(isCurrent) {
    await this.#client.loadAllConversations(); // `group.list` does not report membership
    let page = { groups: [] };
    for (let i = 0; i < PAGES_MAX && isCurrent(); ++i) {
      page = await this.#client.groups({ text: this.#text, after: page.next, limit: PAGE });
      if (!page.next || this.#notJoined(page.groups).length > 0) break;
    }
    return page;
  }
}
