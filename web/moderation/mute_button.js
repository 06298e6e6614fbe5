// The button with which a group's admin mutes a member, or ends the mute.

import { t } from "../i18n/i18n.js";
import { iconButton } from "../ui/dom.js";
import { openMenu } from "../ui/menu.js";

const durations = () => [
  [t("Time out for 10 minutes"), 10],
  [t("Time out for 1 hour"), 60],
  [t("Time out for 1 day"), 1440],
  [t("Time out for 1 week"), 10_080],
];

/** `mute(until)`: the admin has chosen a time of the node, or 0. */
export function muteButton(client, { name, isMuted, mute }) {
  const items = durations().map(([label, minutes]) => ({
    icon: "clock",
    label,
    run: () => mute(Math.round(client.nodeTime()) + minutes * 60_000),
  }));
  if (isMuted) items.unshift({ icon: "check", label: t("End timeout"), run: () => mute(0) }, "-");
  const label = isMuted ? t("Change timeout for {name}", { name }) : t("Time out {name}", { name });
  const button = iconButton("muted", label, () => openMenu(button, label, items), { "aria-haspopup": "menu" });
  return button;
}
