// The screens of setup links, invite links and reset links.

import { resetPassword } from "../api.js";
import { actionForm, field } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { registerForm } from "./account_forms.js";
import { card, heading, messageCard, passwordField } from "./card.js";

const ENDED = {
  used: "This invite link has been used",
  expired: "This invite link has expired",
  revoked: "This invite link was revoked",
};

export function setupCard(code, onSession) {
  return card(
    heading("Set up your server", "You are the first one here. Your account "
      + "will run this server and invite the others."),
    registerForm({ onSession, button: "Create account", link: { setup: code } }));
}

/** Anybody can choose any name, so the username stands beside it. */
function inviter({ creator, creator_name: name }) {
  return h("span", {}, h("strong", {}, h("bdi", {}, name || creator)),
           name && name !== creator && ` (${creator})`);
}

export function inviteHeading(invite, note = "") {
  const { isForGroup, title, members } = invite;
  const place = !isForGroup ? "this server"
    : `this group${members > 1 ? ` of ${members} people` : ""}`;
  return heading(
    ["Join ", h("bdi", {}, isForGroup ? title || "a group" : location.hostname)],
    [inviter(invite), ` invites you to ${place}. ${note}`]);
}

/** For a person who is logged in. A link alone must not put them in a group. */
export function joinCard(invite, user, { onJoin, onSkip }) {
  if (!invite.isForGroup)
    return messageCard("You are already here", "This link invites new people "
      + `to this server. You are logged in as ${user}.`, onSkip);
  const form = actionForm({ button: `Join as ${user}`, action: onJoin });
  form.append(h("button", { type: "button", class: "secondary",
                            onClick: onSkip }, "Not now"));
  return card(inviteHeading(invite), form);
}

export function endedInviteCard(invite, onSkip) {
  return messageCard(ENDED[invite.state],
                     ["Ask ", inviter(invite), " for a new one."], onSkip);
}

export function resetCard(code, { user, by }, onSession) {
  const password = passwordField("New password", { isNew: true });
  const action = async () =>
    onSession(await resetPassword(code, password.input.value));
  return card(
    heading("Choose a new password",
            [by ? h("strong", {}, by) : "The operator of this server",
             " made this link for you. It works once."]),
    actionForm({ button: "Save and log in", action },
               field("Username", h("input", {
                 id: "user", autocomplete: "username", readonly: true,
                 value: user })),
               password.element));
}
