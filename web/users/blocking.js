// Dialogs for blocking users and reporting messages.

import { t } from "../i18n/i18n.js";
import { ask } from "../ui/ask.js";
import { userAvatar } from "../ui/avatar.js";
import { actionForm, drawWhileOpen, field, problemLine, showDialog, textButton } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { summaryOf } from "../ui/markdown.js";
import { recordText } from "../ui/paged_list.js";
import { WindowedList } from "../ui/windowed_list.js";

/** Maximum length of an abuse report's reason, in characters. Any text of this length fits the server's byte limit. */
const REASON_MAX = 300;

export async function toggleBlock({ blocks, profiles }, user) {
  if (blocks.has(user)) return blocks.remove(user);
  const isWanted = await ask({
    title: t("Block {name}?", { name: profiles.nameOf(user) }),
    button: t("Block"),
    text: t(
      "They can no longer message you or add you to groups, and neither of you sees when the other is " +
        "online. Their messages in groups are collapsed.",
    ),
  });
  if (isWanted) await blocks.add(user);
}

export function showBlocked(store) {
  const { blocks, profiles } = store;
  const { element: problem, attempt } = problemLine();
  const list = h("ul", { class: "records" });
  const empty = h("p", { class: "hint" }, t("You have not blocked anyone. To block someone, click their name."));
  const rowOf = user => ({
    version: profiles.bareNameOf(user),
    build: () =>
      h(
        "li",
        {},
        userAvatar(user, store),
        recordText(profiles.bareNameOf(user), `@${user}`),
        textButton(t("Unblock"), () => attempt(() => blocks.remove(user))),
      ),
  });
  const rows = new WindowedList(list, { rowOf });
  drawWhileOpen(showDialog(t("Blocked users"), problem, list, empty), store, () => {
    rows.draw(blocks.users);
    empty.hidden = list.hasChildNodes();
  });
}

export function reportMessage(store, message) {
  const reason = h("input", { maxlength: REASON_MAX, autocomplete: "off", autofocus: true, dir: "auto" });
  async function send() {
    await store.client.report(message.conv, message.seq, reason.value.trim(), { id: message.id });
    dialog.close();
    store.emit("problem", { text: t("Reported to the admins.") });
  }
  const dialog = showDialog(
    t("Report this message"),
    actionForm(
      { button: t("Report"), action: send },
      h(
        "blockquote",
        { class: "reported", dir: "auto" },
        h("strong", {}, store.profiles.authorOf(message)),
        summaryOf(message),
      ),
      field(
        t("Reason (optional)"),
        reason,
        t(
          "The admins of this server will see your name and this one message, " +
            "even if it is edited or deleted later.",
        ),
      ),
    ),
  );
}
