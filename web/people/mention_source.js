// Suggests people after an @. A source for views/suggestion_box.js.

import { begunAt } from "../ui/mentions.js";
import { personLabel } from "./label.js";
import { PeopleSearch } from "./search.js";

/** `findConv()`: the conversation whose members can be mentioned, or null.
 * `onChange()`: the node has found more people. */
export function mentionSource(store, findConv, onChange) {
  const search = new PeopleSearch(store, onChange);
  return (text, caret) => {
    const conv = findConv();
    const mention = conv && begunAt(text, caret);
    if (!mention)
      return null;
    const options = search.find(mention.begun, { conv }).map(
      user => ({ text: `@${user}`, label: personLabel(user, store) }));
    const people = options.length === 1 ? "person" : "people";
    return { start: mention.start, options, title: "People to mention",
             summary: `${options.length} ${people} to mention` };
  };
}
