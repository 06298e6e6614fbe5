// The button with which a group's admin mutes a member, or ends the mute.

import { iconButton } from "../ui/dom.js";
import { openMenu } from "../ui/menu.js";

const MINUTES = { "10 minutes": 10, "an hour": 60, "a day": 1440, "a week": 10_080 };

/** `mute(until)`: the admin has chosen a time of the node, or 0. */
export function muteButton(client, { name, isMuted, mute }) {
  const items = Object.entries(MINUTES).map(([text, minutes]) => ({
    icon: "clock", label: `Mute for ${text}`,
    run: () => mute(Math.round(client.nodeTime()) + minutes * 60_000) }));
  if (isMuted)
    items.unshift({ icon: "check", label: "Unmute", run: () => mute(0) }, "-");
  const label = isMuted ? `Change the mute of ${name}` : `Mute ${name}`;
  const button = iconButton("muted", label, () => openMenu(button, label, items),
                            { "aria-haspopup": "menu" });
  return button;
}
