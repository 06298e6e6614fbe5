// Group settings for admins: who can post, and how much history new members see.

import { t } from "../i18n/i18n.js";
import { field } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { actingRole } from "./remove_member.js";

/** Returns {element, draw(conversation)}. `change(fields)` updates the group. */
export function groupPolicy(client, change) {
  function selectFor(name, choices) {
    const select = h(
      "select",
      { onChange: () => change({ [name]: select.value }) },
      Object.entries(choices).map(([value, text]) => h("option", { value }, text)),
    );
    return select;
  }
  const writers = selectFor("read_only", { off: t("Everyone"), members: t("Only admins"), all: t("Nobody") });
  const history = selectFor("history", { shared: t("All messages"), joined: t("Only new messages") });
  const element = h(
    "div",
    { class: "group-policy" },
    field(t("Who can post"), writers),
    field(t("New members see"), history),
  );

  function draw(group) {
    element.hidden = actingRole(group, client) === "member" || group.mutedUntil > 0 || !client.knows("conv.mute");
    // Assigning even an unchanged value would move the highlight in an open dropdown.
    for (const [select, value] of [
      [writers, group.readOnly],
      [history, group.history],
    ])
      if (select.value !== value) select.value = value;
  }
  return { element, draw };
}
