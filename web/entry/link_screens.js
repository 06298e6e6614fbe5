// The screens of setup links, invite links and reset links.

import { resetPassword } from "../api.js";
import { explainErrors, invalidLinkText, weakPasswordText } from "../i18n/errors.js";
import { isolate, t, tn } from "../i18n/i18n.js";
import { actionForm, field } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { registerForm } from "./account_forms.js";
import { card, heading, messageCard, passwordField } from "./card.js";

const endedTexts = () => ({
  used: t("This invite link has been used"),
  expired: t("This invite link has expired"),
  revoked: t("This invite link was revoked"),
});

/** Keeps the value of a server that has link previews already, because a startup option may lock it. */
async function enableLinkPreviews({ token }) {
  const { operatorRequest } = await import("../admin/operator_request.js");
  const { settings } = await operatorRequest(token, "GET", "admin/settings");
  if (settings.find(({ name }) => name === "link-previews").value === "off")
    await operatorRequest(token, "PUT", "admin/settings/link-previews", { value: "people" });
}

export function setupCard(code, onSession) {
  const previews = h("input", { type: "checkbox", "aria-describedby": "previews-hint" });
  const question = h(
    "div",
    { class: "field" },
    h("label", { class: "check-row" }, previews, t("Turn on link previews")),
    h(
      "span",
      { class: "hint", id: "previews-hint" },
      t("The server then opens the links that users type, even before they send them. Websites see its IP address."),
    ),
  );
  async function finish(session) {
    if (previews.checked) await enableLinkPreviews(session);
    await onSession(session);
  }
  return card(
    heading(
      t("Set up your server"),
      t("Create the first account. You will use it to manage this server and invite others."),
    ),
    registerForm({ onSession: finish, button: t("Create account"), link: { setup: code } }, question),
  );
}

/** Shows the inviter's username next to the display name, because anyone can choose any display name. */
function inviter({ creator, creator_name: name }) {
  return h(
    "span",
    {},
    h("strong", {}, h("bdi", {}, name || creator)),
    name && name !== creator && ` (${isolate(creator)})`,
  );
}

export function inviteHeading(invite, note = "") {
  const { isForGroup, title, members } = invite;
  const name = inviter(invite);
  const lead = !isForGroup
    ? t("{name} invites you to this server.", { name })
    : members > 1
      ? tn(
          "{name} invites you to this group of {count} person.",
          "{name} invites you to this group of {count} people.",
          members,
          { name },
        )
      : t("{name} invites you to this group.", { name });
  const place = isForGroup ? title : location.hostname;
  return heading(place ? t("Join {place}", { place: h("bdi", {}, place) }) : t("Join a group"), [...lead, ` ${note}`]);
}

/** Asks a logged-in user to confirm, because merely opening a link must not add them to a group. */
export function joinCard(invite, user, { onJoin, onSkip }) {
  if (!invite.isForGroup)
    return messageCard(
      t("You already have an account"),
      t("This link invites new people to this server. You are logged in as {name}.", { name: user }),
      onSkip,
    );
  const form = actionForm({ button: t("Join as {name}", { name: user }), action: onJoin });
  form.append(h("button", { type: "button", class: "secondary", onClick: onSkip }, t("Not now")));
  return card(inviteHeading(invite), form);
}

export function endedInviteCard(invite, onSkip) {
  return messageCard(endedTexts()[invite.state], t("Ask {name} for a new one.", { name: inviter(invite) }), onSkip);
}

export function resetCard(code, { user, by }, onSession) {
  const password = passwordField(t("New password"), { isNew: true });
  const action = async () =>
    onSession(
      await resetPassword(code, user, password.input.value).catch(
        explainErrors({ bad_request: weakPasswordText(), forbidden: invalidLinkText() }),
      ),
    );
  return card(
    heading(
      t("Choose a new password"),
      by === user
        ? t("The link works once.")
        : by
          ? t("{name} made this link for you. It works once.", { name: h("strong", {}, h("bdi", {}, by)) })
          : t("The operator of this server made this link for you. It works once."),
    ),
    actionForm(
      { button: t("Save and log in"), action },
      field(
        t("Username"),
        h("input", {
          id: "user",
          autocomplete: "username",
          readonly: true,
          value: user,
        }),
      ),
      password.element,
    ),
  );
}
