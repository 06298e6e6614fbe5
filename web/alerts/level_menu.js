// The bell button and menu that set a conversation's notification level.

import { t } from "../i18n/i18n.js";
import { icon, iconButton } from "../ui/dom.js";
import { clockOf } from "../ui/format.js";
import { openMenu } from "../ui/menu.js";

const HOUR_MS = 3_600_000;
const MORNING_HOUR = 8;

export const levels = () => ({
  all: { icon: "bell", label: t("All messages") },
  mentions: { icon: "mention", label: t("Mentions and threads") },
  nothing: { icon: "muted", label: t("Muted") },
});

/** Returns the next 08:00 for "Mute until tomorrow". Before 04:00, users mean the morning of the same day. */
export function nextMorning(now) {
  const date = new Date(now);
  if (date.getHours() >= MORNING_HOUR / 2) date.setDate(date.getDate() + 1);
  return date.setHours(MORNING_HOUR, 0, 0, 0);
}

/** Describes the notification level, for example "Muted until 8:00". */
export function levelText(one, now) {
  const { label } = levels()[one.levelAt(now)];
  const until = one.notify?.until;
  return until > now ? t("{level} until {time}", { level: label, time: clockOf(until) }) : label;
}

function itemsOf(store, alerts) {
  const { client, current: one } = store;
  const now = Math.round(client.nodeTime());
  const hasEnd = one.notify?.until > now;
  const level = one.levelAt(now);
  const hasDefault = one.kind === "group" && !one.groupDm;
  const isDefault = hasDefault && one.followsDefaultAt(now);
  const choose = (wanted, until) => () => store.attempt(() => client.setNotify(one.conv, wanted, { until }));
  const items = Object.entries(levels()).map(([name, item]) => ({
    ...item,
    checked: !hasEnd && !isDefault && name === level,
    run: choose(name),
  }));
  if (hasDefault) {
    const label = t("Default: {level}", { level: levels()[one.defaultLevel].label });
    items.unshift({ icon: "settings", label, checked: isDefault, run: choose("default") }, "-");
  }
  if (hasEnd) items.push({ icon: "clock", label: levelText(one, now), checked: true, run: () => {} });
  if (hasEnd || level !== "nothing")
    items.push(
      "-",
      { icon: "clock", label: t("Mute for 1 hour"), run: choose("nothing", now + HOUR_MS) },
      { icon: "moon", label: t("Mute until tomorrow"), run: choose("nothing", nextMorning(now)) },
    );
  if (!alerts.isOn) items.push("-", { icon: "devices", label: t("Notify on this device"), run: () => alerts.toggle() });
  return items;
}

/** Returns the button for the header of the open conversation. */
export function levelButton(store, alerts) {
  const button = iconButton(
    "bell",
    t("Notifications"),
    () => openMenu(button, t("Notifications"), itemsOf(store, alerts)),
    { class: "icon-button level", "aria-haspopup": "menu" },
  );
  store.on("change", () => {
    const one = store.current;
    const label = one && t("Notifications: {level}", { level: levelText(one, store.client.nodeTime()) });
    const name = one && store.hasMutedIcon(one) ? "muted" : "bell";
    if (!one || (label === button.title && name === button.dataset.icon)) return;
    button.dataset.icon = name;
    button.title = button.ariaLabel = label;
    button.replaceChildren(icon(name));
  });
  return button;
}
