// The button that lets a group admin temporarily stop a member from posting (`conv.mute`), or lift that timeout.

import { t } from "../i18n/i18n.js";
import { iconButton } from "../ui/dom.js";
import { openMenu } from "../ui/menu.js";

const durations = () => [
  [t("Time out for 10 minutes"), 10],
  [t("Time out for 1 hour"), 60],
  [t("Time out for 1 day"), 1440],
  [t("Time out for 1 week"), 10_080],
];

/** Calls `mute(until)` with the end of the timeout in server time, or with 0 to lift it. */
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
