// The admin Reports tab, which lists the messages that users have reported.

import { kindOf } from "../files/kinds.js";
import { linkedImage } from "../files/linked.js";
import { fileCard } from "../files/message_files.js";
import { isolate, t } from "../i18n/i18n.js";
import { ask } from "../ui/ask.js";
import { textButton } from "../ui/dialog.js";
import { h, orElse } from "../ui/dom.js";
import { nameOf, shortTimeOf, textOf } from "../ui/format.js";
import { PagedList, recordText } from "../ui/paged_list.js";
import { approvalPieces, labelOf, pieces } from "../views/formatted_text.js";

/** Closing one abuse report closes all reports about the same message, so remove them all from the list. */
function dropReports({ conv, seq }, list) {
  list.update(reports => reports.filter(report => report.conv !== conv || report.seq !== seq));
}

/** Identifies the reported message by id too, because a rollback of the server's data can reassign its seq. */
const preconditionOf = report => ({ id: report.message.id });

async function closeReport(report, client, list) {
  await client.closeReport(report.conv, report.seq, preconditionOf(report));
  dropReports(report, list);
}

async function deleteMessage(report, client, list) {
  if (
    !(await ask({
      title: t("Delete this message?"),
      button: t("Delete"),
      text: t("It will be deleted for everyone. This cannot be undone."),
    }))
  )
    return;
  await client.closeReport(report.conv, report.seq, { ...preconditionOf(report), delete_message: true });
  dropReports(report, list);
}

/** Renders a reported attachment. Images can be reviewed inline, but stay collapsed until the admin opens them. */
function reportedFile(file, store) {
  return [
    fileCard(file, store),
    kindOf(file) === "picture" &&
      h(
        "details",
        {},
        h("summary", {}, t("Show image")),
        linkedImage(file.id, store, t("Reported image")),
        // Show the thumbnail too: the sender supplies it, so it may differ from the image.
        file.thumbnail && linkedImage(file.thumbnail, store, t("Thumbnail")),
      ),
  ];
}

function describeAuthor(message, profiles) {
  const { from, hook, hook_creator } = message;
  const user = user => `${isolate(profiles.bareNameOf(user))} (${isolate(`@${user}`)})`;
  if (!hook) return user(from);
  // Name the incoming webhook's creator first, because whoever posts can choose any display name.
  const bot = profiles.authorOf(message);
  return hook_creator ? t("{name} via {bot}", { name: user(hook_creator), bot }) : bot;
}

function rowOf(report, store, list) {
  const { client, profiles } = store;
  const { conv, message, reporter, reason, ts } = report;
  const isDirect = conv.startsWith("d:");
  const name = profiles.nameOf(reporter);
  const origin = isDirect
    ? t("Reported by {name} in a direct message", { name })
    : t("Reported by {name} in “{title}”", { name, title: nameOf(report) });
  const run = action => () => list.attempt(() => action(report, client, list)).then(() => store.emit("reports"));
  return h(
    "li",
    { class: "report" },
    recordText(reason || t("No reason given"), origin, shortTimeOf(ts)),
    // Show the raw text, because rendered Markdown could hide a link's target.
    h(
      "blockquote",
      { class: "reported", dir: "auto" },
      h("strong", {}, describeAuthor(message, profiles)),
      message.once ? approvalPieces(message) : pieces(textOf(message)),
      message.actions?.map(action => h("div", {}, "• ", labelOf(message, action))) ?? [],
      message.files &&
        h(
          "div",
          { class: "files" },
          message.files.flatMap(file =>
            orElse(
              () => reportedFile(file, store),
              () => t("Unsupported file"),
            ),
          ),
        ),
    ),
    h(
      "span",
      { class: "record-actions" },
      textButton(t("Close report"), run(closeReport)),
      textButton(t("Delete message"), run(deleteMessage), "quiet danger"),
    ),
  );
}

export function reportsTab({ client, store }) {
  const list = new PagedList({
    label: t("Reports"),
    empty: t("No open reports."),
    rowOf: report => rowOf(report, store, list),
    load: async after => {
      const { reports, next } = await client.reports({ after });
      await store.profiles.load(
        reports.flatMap(({ reporter, message }) => [reporter, message.hook_creator ?? message.from]),
      );
      return { items: reports, next };
    },
  });
  list.reload();
  return h(
    "div",
    {},
    h(
      "p",
      { class: "hint" },
      t("A reported message and its files are kept until you close the report, for at most 90 days."),
    ),
    list.element,
  );
}
