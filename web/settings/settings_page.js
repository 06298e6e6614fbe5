// The page with everything that people set for themselves.

import { showOwnFiles } from "../files/own_files.js";
import { showKeys } from "../keyboard/shortcuts.js";
import { showBlocked } from "../people/blocking.js";
import { editProfile } from "../people/card.js";
import { showExport } from "../people/export.js";
import { h, icon, iconButton } from "../ui/dom.js";
import { isTouchScreen } from "../ui/keys.js";
import { deviceSettings, sharedSettings } from "./notification_settings.js";

function section(title, ...rows) {
  return rows.some(Boolean) && h("section", {}, h("h3", {}, title),
    h("div", { class: "settings-card" }, ...rows));
}

function link(name, label, onClick) {
  return h("button", { type: "button", class: "menu-item", onClick },
           icon(name), label, icon("forward"));
}

function sectionsOf(store, { alerts, onPassword, onLogoutEverywhere, onRemove }) {
  const knows = op => store.client.knows(op);
  const endsTokens = knows("token.renew");
  return [
    section("Notifications on this device", deviceSettings(store, alerts)),
    section("Notifications on all devices",
      knows("notifications.set") && sharedSettings(store, alerts)),
    section("General",
      knows("profile.set") && store.may("profile")
        && link("person", "Your profile", () => editProfile(store)),
      knows("block.add") && link("block", "Blocked people", () => showBlocked(store)),
      !isTouchScreen() && link("keyboard", "Keyboard shortcuts", showKeys)),
    section("Security",
      endsTokens && onPassword && link("key", "Change password", onPassword),
      endsTokens && link("devices", "Log out everywhere", onLogoutEverywhere)),
    section("Your data",
      knows("file.list") && link("file", "Your files", () => showOwnFiles(store)),
      knows("file.link") && link("download", "Download my data", () => showExport(store)),
      knows("account.remove") && store.may("account") && link("trash", "Delete account", onRemove)),
  ].filter(Boolean);
}

/** Returns {element, draw}. It takes the place of the conversation while `isOpen()`. */
export function settingsPage(store, { isOpen, onBack, ...actions }) {
  const heading = h("h2", { tabindex: -1 }, "Settings");
  const body = h("div", { class: "settings-body" });
  const element = h("section", { class: "settings-page", "aria-label": "Settings", hidden: true },
    h("header", {}, heading, iconButton("close", "Close the settings", onBack)), body);
  let drawn = false;
  function draw() {
    const version = isOpen() && `${store.client.state === "online"} ${store.client.rights}`;
    if (version === drawn)
      return;
    element.hidden = !version;
    body.replaceChildren(...version ? sectionsOf(store, actions) : []);
    if (!drawn)
      heading.focus();
    drawn = version;
  }
  return { element, draw };
}
