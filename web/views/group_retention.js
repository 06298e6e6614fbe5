// A group's message retention setting. Members can see it, and admins can change it.

import { t } from "../i18n/i18n.js";
import { actingRole } from "../moderation/remove_member.js";
import { ask } from "../ui/ask.js";
import { field } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { durationText } from "../ui/format.js";

const CHOICES_S = [1, 7, 30, 90, 365].map(days => days * 86_400);

/** Returns {element, draw(conversation)}. `change(fields)` updates the group. */
export function groupRetention(client, change) {
  const select = h("select", { onChange: () => choose(Number(select.value)) });
  const element = field(t("Keep messages"), select);
  let shownS = null;

  async function choose(seconds) {
    select.value = shownS; // keep showing the old value until the server confirms the change
    const isShorter = seconds > 0 && seconds < (shownS || Infinity);
    if (
      !isShorter ||
      (await ask({
        title: t("Delete messages after {duration}?", { duration: durationText(seconds) }),
        button: t("Remove"),
        text: t("Older messages and their files will be deleted immediately for everyone. This cannot be undone."),
      }))
    )
      await change({ keep_messages_s: seconds });
  }

  function draw({ keepMessagesS, role, groupDm, rights, mutedUntil }) {
    const serverS = client.hello.keep_messages_s;
    const isAllowed = seconds => seconds < (serverS ?? Infinity);
    const ownS = isAllowed(keepMessagesS) ? keepMessagesS : 0;
    select.disabled =
      actingRole({ role, groupDm }, client) === "member" ||
      mutedUntil > 0 ||
      !(rights ?? client.rights).includes("delete");
    element.hidden = select.disabled && !ownS && !serverS;
    if (ownS === shownS) return;
    const textOf = seconds => (seconds ? t("For {duration}", { duration: durationText(seconds) }) : t("Forever"));
    select.replaceChildren(
      ...[...new Set([0, ...CHOICES_S, ownS])]
        .filter(isAllowed)
        .map(seconds => h("option", { value: `${seconds}` }, textOf(seconds || serverS))),
    );
    select.value = shownS = ownS;
  }

  return { element, draw };
}
