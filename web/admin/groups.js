// The tab with all groups of the server, also the closed ones.

import { ask } from "../ui/ask.js";
import { avatarOf } from "../ui/avatar.js";
import { field, textButton } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { membersText, nameOf, shortTimeOf } from "../ui/format.js";
import { PagedList, recordText } from "../ui/paged_list.js";

async function deleteGroup(group, client, list) {
  if (!await ask({
    title: `Delete “${nameOf(group)}”?`, button: "Delete",
    text: "All its messages will be deleted for everyone. This cannot be undone.",
  }))
    return;
  await client.deleteConversation(group.conv);
  list.update(groups => groups.filter(({ conv }) => conv !== group.conv));
}

function rowOf(group, store, list) {
  const { client } = store;
  return h("li", {}, avatarOf(group, store),
    recordText(nameOf(group), group.open ? "Open" : "Closed",
               membersText(group.members), `since ${shortTimeOf(group.created)}`),
    textButton("Delete", () => list.attempt(() => deleteGroup(group, client, list)),
               "quiet danger"));
}

export function groupsTab({ client, store }) {
  const search = h("input", { type: "search", maxlength: 64, autocomplete: "off",
                              onInput: () => list.reloadSoon() });
  const list = new PagedList({
    label: "Groups", empty: "No groups found.",
    rowOf: group => rowOf(group, store, list),
    load: async after => {
      const { groups, next } = await client.groups(
        { all: true, text: search.value.trim() || undefined, after });
      return { items: groups, next };
    },
  });
  list.reload();
  return h("div", { class: "stacked" }, field("Search groups", search),
           list.element);
}
