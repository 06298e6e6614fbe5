// The button with the user's name, and its menu.

import { ADMIN_URL } from "../base_url.js";
import { t } from "../i18n/i18n.js";
import { showInvites } from "../invites/loader.js";
import { arrowKeys } from "../ui/arrow_keys.js";
import { userAvatar } from "../ui/avatar.js";
import { h, icon } from "../ui/dom.js";

const statuses = () => [
  ["online", t("Online")],
  ["away", t("Away")],
  ["busy", t("Do not disturb")],
  ["invisible", t("Invisible")],
];

/** Builds the account button and its menu. Returns {button, menu, draw}. */
export function accountMenu(store, { user, onSettings, onLogout }) {
  const select = status => {
    store.client.setStatus(status);
    menu.hidePopover();
    draw();
  };
  const item = (name, label, onClick) =>
    h(
      "button",
      {
        type: "button",
        class: "menu-item",
        role: "menuitem",
        onClick: () => {
          menu.hidePopover();
          onClick();
        },
      },
      icon(name),
      label,
    );
  const options = statuses().map(([status, label]) =>
    h(
      "button",
      {
        type: "button",
        class: "menu-item",
        role: "menuitemradio",
        "data-status": status,
        onClick: () => select(status),
      },
      h("span", { class: `dot still ${status}` }),
      label,
      icon("check"),
    ),
  );
  const admin = item("people", t("Administration"), () => location.assign(ADMIN_URL));
  const saved = item("star", t("Saved messages"), () => store.talkTo(store.me));
  const invite = item("link", t("Invite people"), () => showInvites(store));
  const menu = arrowKeys(
    h(
      "div",
      {
        class: "menu",
        id: "account-menu",
        popover: "auto",
        role: "menu",
        "aria-label": t("Account"),
        onToggle: ({ newState }) =>
          newState === "open" && options.find(option => option.ariaChecked === "true")?.focus(),
      },
      options,
      h("hr"),
      saved,
      item("settings", t("Settings"), onSettings),
      invite,
      admin,
      item("logout", t("Log out"), onLogout),
    ),
  );
  const face = h("span");
  const statusText = h("span", { class: "me-status" });
  const name = h("span", { class: "me-name" });
  const button = h(
    "button",
    { type: "button", class: "me", popovertarget: menu.id, title: t("Account and status") },
    face,
    h("span", { class: "me-text" }, name, statusText),
    icon("expand"),
  );
  let drawn = "";
  function draw() {
    const { status } = store.client;
    admin.hidden = store.client.hello.role !== "admin";
    saved.hidden = !store.may("start");
    invite.hidden = !store.client.hello.may_invite || !store.may("invite");
    const online = store.connection.state === "online";
    const shown = online ? status : "offline";
    const ownName = store.profiles.bareNameOf(user);
    if (drawn === `${shown} ${ownName}`) return;
    drawn = `${shown} ${ownName}`;
    name.textContent = ownName;
    statusText.textContent = online ? statuses().find(([known]) => known === status)[1] : t("Not connected");
    face.replaceChildren(userAvatar(user, store, { status: shown }));
    for (const option of options) option.setAttribute("aria-checked", String(option.dataset.status === status));
  }
  return { button, menu, draw };
}
