// Onboarding: prompts the first admin to create a group and invite others, and opens a default group for new users.

import { isDefaultGroup } from "../admin/default_groups.js";
import { t } from "../i18n/i18n.js";
import { textButton } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { showInvites } from "./loader.js";
import { mayInviteTo } from "./rights.js";

/** The prompt that admins see in an empty conversation list. Returns {element, draw}. */
export function firstSteps(store, onNew) {
  const { client } = store;
  const element = h(
    "div",
    { class: "first-steps", hidden: true },
    h("h2", {}, t("Invite your team")),
    h("p", {}, t("Create a group, then invite everyone with one link.")),
    textButton(t("Create a group"), () => onNew({ asGroup: true }), "primary"),
  );
  let isLoaded = false;
  function draw() {
    isLoaded ||= client.state === "online";
    element.hidden = !isLoaded || client.hello.role !== "admin" || client.conversations.size > 0;
  }
  return { element, draw };
}

/** The invite prompt shown above a group that has only one member. Returns {element, draw}. */
export function aloneBar(store) {
  const element = h(
    "div",
    { class: "alone-bar", hidden: true },
    h("span", {}, t("Only you are here so far.")),
    textButton(t("Invite people"), () => showInvites(store, store.current), "primary"),
  );
  function draw() {
    element.hidden = store.current.members !== 1 || !mayInviteTo(store.current, store.client);
  }
  return { element, draw };
}

/**
 * Calls `open(conversation)` if the user is only in default groups (those that new users join automatically) and the
 * URL selects no conversation. Waits for the first conversation, because default groups may be added shortly after
 * login.
 */
export function welcomeNewcomer(store, open) {
  const { client } = store;
  const off = store.on("change", () => {
    const all = client.state === "online" ? store.sorted() : [];
    if (all.length === 0) return;
    off();
    if (!location.hash && all.every(({ conv }) => isDefaultGroup(conv, client))) open(all[0]);
  });
}
