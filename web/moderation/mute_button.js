// The button with which a group's admin mutes a member, or ends the mute.

import { t } from "../i18n/i18n.js";
import { iconButton } from "../ui/dom.js";
import { openMenu } from "../ui/menu.js";

const durations = () => [
  [t("Mute for 10 minutes"), 10],
  [t("Mute for an hour"), 60],
  [t("Mute for a day"), 1440],
  [t("Mute for a week"), 10_080],
];

/** `mute(until)`: the admin has chosen a time of the node, or 0. */
export function muteButton(client, { name, isMuted, mute }) {
  const items = durations().map(([label, minutes]) => ({
    icon: "clock",
    label,
    run: () => mute(Math.round(client.nodeTime()) + minutes * 60_000),
  }));
  if (isMuted) items.unshift({ icon: "check", label: t("Unmute"), run: () => mute(0) }, "-");
  const label = isMuted ? t("Change the mute of {name}", { name }) : t("Mute {name}", { name });
  const button = iconButton("muted", label, () => openMenu(button, label, items), { "aria-haspopup": "menu" });
  return button;
}
