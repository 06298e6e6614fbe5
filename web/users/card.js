// The user profile card, and the dialog for editing one's own profile.

import { avatarField } from "../files/avatar_field.js";
import { isolate, t, tc } from "../i18n/i18n.js";
import { userAvatar } from "../ui/avatar.js";
import { actionForm, drawWhileOpen, field, problemLine, showDialog, textButton } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { presenceText } from "../ui/format.js";
import { toggleBlock } from "./blocking.js";
import { kindBadge } from "./label.js";

/** The server's length limits for a profile's display name and "about" text. */
const NAME_MAX = 64;
const ABOUT_MAX = 200;

export async function editProfile(store) {
  const { profiles, me } = store;
  await profiles.reload(me);
  const inputs = {
    name: h("input", {
      value: profiles.get(me).name,
      maxlength: NAME_MAX,
      required: true,
      pattern: ".*\\S.*",
      autofocus: true,
      autocomplete: "name",
      dir: "auto",
    }),
    about: h("input", { value: profiles.get(me).about, maxlength: ABOUT_MAX, autocomplete: "off", dir: "auto" }),
  };
  async function save() {
    // Send only changed fields, so that a field that failed to load does not erase the stored value.
    const changes = Object.entries(inputs)
      .filter(([, input]) => input.value !== input.defaultValue)
      .map(([name, input]) => [name, input.value.trim()]);
    if (changes.length > 0) await profiles.setOwn(Object.fromEntries(changes));
    dialog.close();
  }
  const picture =
    me &&
    avatarField(store, {
      conv: null,
      face: userAvatar(me, store),
      findId: () => profiles.get(me).avatar,
      save: avatar => profiles.setOwn({ avatar }),
    });
  const dialog = showDialog(
    t("Your profile"),
    picture,
    actionForm(
      { button: t("Save"), action: save },
      field(t("Your name"), inputs.name, me && t("Your username stays {username}.", { username: `@${me}` })),
      field(t("About you"), inputs.about, t("A short bio, visible to everyone on this server.")),
    ),
  );
}

async function talkTo(store, user, onTalk) {
  const conversation = await store.client.create({ kind: "direct", members: [user] });
  for (const dialog of document.querySelectorAll("dialog[open]")) dialog.close();
  onTalk(conversation);
}

/**
 * Shows a user's profile card. `onTalk(conversation)` opens a direct conversation. A single-conversation embed omits
 * it, which hides the "Message" and "Edit profile" buttons.
 */
export function showCard(store, user, onTalk) {
  const { client, profiles, blocks } = store;
  const isOwn = user === store.me;
  const { element: problem, attempt } = problemLine();
  const title = h("span");
  const facts = h("div", { class: "person-card" });
  const talk = textButton(tc("verb", "Message"), () => attempt(() => talkTo(store, user, onTalk)), "primary");
  const block = textButton("", () => attempt(() => toggleBlock(store, user)), "quiet danger");
  const about = h("p", { class: "person-about", dir: "auto" });
  const dialog = showDialog(
    title,
    facts,
    about,
    problem,
    h(
      "div",
      { class: "card-buttons" },
      isOwn
        ? onTalk &&
            client.knows("profile.set") &&
            store.may("profile") &&
            textButton(t("Edit profile"), () => editProfile(store))
        : [onTalk && store.may("start") && talk, client.knows("block.add") && block],
    ),
  );
  let drawn;
  profiles.reload(user);
  drawWhileOpen(dialog, store, () => {
    const status = blocks.has(user)
      ? t("Blocked")
      : profiles.get(user).disabled
        ? t("Account disabled")
        : presenceText(store.presenceOf(user, { withLastSeen: true }), client.nodeTime());
    const version = JSON.stringify([profiles.get(user), status]);
    if (version === drawn) return;
    drawn = version;
    title.textContent = profiles.bareNameOf(user);
    about.textContent = profiles.get(user).about;
    facts.replaceChildren(
      userAvatar(user, store),
      h("span", { class: "person-text" }, h("strong", {}, isolate(`@${user}`)), h("span", {}, status)),
      kindBadge(profiles.get(user)),
    );
    talk.hidden = blocks.has(user) || profiles.isRemoved(user);
    block.textContent = blocks.has(user) ? t("Unblock") : t("Block");
  });
}
