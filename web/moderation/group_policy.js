// Group settings for admins: who can post and how often, and how much history new members see.

import { t } from "../i18n/i18n.js";
import { hasVersion6 } from "../state/versions.js";
import { field } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { durationText } from "../ui/format.js";
import { actingRole } from "./remove_member.js";

const SLOW_MODES_S = [0, 10, 30, 60, 300, 900, 3600, 21_600];

/** Returns {element, draw(conversation)}. The choices include an interval that another client has set. */
function slowModeField(client, change) {
  const select = h("select", { onChange: () => change({ slow_mode_s: Number(select.value) }) });
  const element = field(t("Slow mode"), select, t("The wait between a member's messages. Group admins are exempt."));
  element.style.gridColumn = "1 / -1";
  let shownS;
  function draw({ slowModeS }) {
    element.hidden = !hasVersion6(client);
    if (slowModeS === shownS && select.value === `${slowModeS}`) return;
    select.replaceChildren(
      ...[...new Set([...SLOW_MODES_S, slowModeS])]
        .sort((a, b) => a - b)
        .map(seconds => h("option", { value: `${seconds}` }, seconds ? durationText(seconds) : t("Off"))),
    );
    select.value = shownS = slowModeS;
  }
  return { element, draw };
}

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
  const slowMode = slowModeField(client, change);
  const element = h(
    "div",
    { class: "group-policy" },
    field(t("Who can post"), writers),
    field(t("New members see"), history),
    slowMode.element,
  );

  function draw(group) {
    element.hidden = actingRole(group, client) === "member" || group.mutedUntil > 0 || !client.knows("conv.mute");
    // Assigning even an unchanged value would move the highlight in an open dropdown.
    for (const [select, value] of [
      [writers, group.readOnly],
      [history, group.history],
    ])
      if (select.value !== value) select.value = value;
    slowMode.draw(group);
  }
  return { element, draw };
}
