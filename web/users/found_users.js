// The user results of the sidebar search.

import { h, reconcile } from "../ui/dom.js";
import { userLabel } from "./label.js";
import { UserSearch } from "./search.js";

/** Returns a button with a user's avatar and name, as a row for `reconcile`. */
export function userRow(user, store, onClick) {
  return {
    key: user,
    version: [store.profiles.bareNameOf(user), store.presenceOf(user)?.status].join(),
    build: () => h("li", {}, h("button", { type: "button", class: "mention-option", onClick }, userLabel(user, store))),
  };
}

/**
 * Returns {element, draw(text, conversations)}. `draw` omits users whose direct conversation is already listed in
 * `conversations`. Calls `onTalk(user)` when a user is selected, and `redraw()` when results arrive.
 */
export function foundUsers(store, { onTalk, redraw }) {
  const search = new UserSearch(store, redraw);
  const element = h("ul", { class: "rows found-people" });

  function draw(text, conversations) {
    const skip = user => conversations.some(({ peer }) => peer === user);
    const users = text && store.may("start") ? search.find(text, { skip, listsOlder: false }) : [];
    element.hidden = users.length === 0;
    reconcile(
      element,
      users.map(user => userRow(user, store, () => onTalk(user))),
    );
  }
  return { element, draw };
}
