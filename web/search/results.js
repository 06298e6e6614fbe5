// Renders message search results.

import { hasCodes } from "../emoji/table.js";
import { listText, t } from "../i18n/i18n.js";
import { userRow } from "../users/found_users.js";
import { avatarOf } from "../ui/avatar.js";
import { textButton } from "../ui/dialog.js";
import { h, reconcile } from "../ui/dom.js";
import { authoredText, formatTime, fullTimeOf, listTime } from "../ui/format.js";
import { hashOf } from "../ui/names.js";
import { WindowedList } from "../ui/windowed_list.js";
import { contextOf } from "./context.js";
import { MessageSearch } from "./message_search.js";
import { widen } from "./operators.js";

/** Formats a result's time, including the year if it is not the current one. */
export function timeOf(ms, now) {
  const date = new Date(ms);
  return date.getFullYear() === new Date(now).getFullYear()
    ? listTime(ms, now)
    : formatTime(ms, { dateStyle: "medium" });
}

export function markedText(message, nameOf) {
  return h(
    "bdi",
    {},
    contextOf(message, nameOf).map((part, i) => (i % 2 ? h("mark", {}, part) : part)),
  );
}

/** Returns a result row that links to the message, as {version, build}. */
export function resultOf(message, store) {
  const { conv, seq, from, ts, mentions = [] } = message;
  const nameOf = user => store.profiles.nameOf(user);
  const conversation = store.client.conversations.get(conv);
  const title = store.titleOf(conversation);
  const author = from === store.me ? t("You") : store.profiles.authorOf(message);
  const build = () =>
    h(
      "li",
      {},
      h(
        "a",
        { class: "row result", href: hashOf(conv, seq) },
        avatarOf(conversation, store),
        h(
          "span",
          { class: "row-main" },
          h(
            "span",
            { class: "row-top" },
            h("span", { class: "row-name" }, title),
            h("time", { class: "row-time", title: fullTimeOf(ts) }, timeOf(ts, store.client.nodeTime())),
          ),
          h("span", { class: "result-text" }, authoredText(h("bdi", {}, author), markedText(message, nameOf))),
        ),
      ),
    );
  const status = store.presenceOf(conversation.peer)?.status;
  const version = [title, author, status, hasCodes(), ...mentions.map(nameOf)].join("\n");
  return { version, build };
}

/** The status line for a MessageSearch, or "". */
export function statusOf(search) {
  const count = search.shown.length;
  if (search.isLoading) return count > 0 ? "" : t("Searching…");
  if (search.problem) return t("Could not search: {reason}", { reason: search.problem });
  if (search.resolved.hint) return search.resolved.hint;
  if (search.isIncomplete) return t("Some messages may be missing. Try again in a moment.");
  if (count > 0) return "";
  if (search.next) return t("Nothing found yet. Older messages have not been searched.");
  return search.query.has_files ? t("No files found.") : t("No messages found.");
}

/** Says which conversations a search has covered, unless the user is searching the open one. */
function coverageOf({ query, resolved: { fields, convs = [], note = "" } }, store) {
  if (!query || !fields) return "";
  if (query.conv) return note;
  const titles = convs.flatMap(conv => store.client.conversations.get(conv) ?? []).map(one => store.titleOf(one));
  const scope =
    titles.length > 0
      ? t("Searched only in “{title}”.", { title: listText([...new Set(titles)]) })
      : t("Searched your conversations. Groups that you have not joined are not included.");
  return `${scope} ${note}`.trim();
}

/**
 * Builds the list of search results. Returns {element, draw(query), search}. `query`: the fields of `msg.search`, or null to
 * hide the element. `rowOf(message)` returns {version, build}. `input` is the search box.
 */
export function resultList(store, { rowOf, input, title = "" }) {
  const heading = h("h2");
  const senders = h("ul", { class: "rows found-people" });
  const search = new MessageSearch(store, () => store.changed());
  const list = h("ul", { class: "rows" });
  const rows = new WindowedList(list, { rowOf });
  const status = h("p", { class: "list-empty", role: "status" });
  const more = textButton(t("Show more"), () => search.loadMore());
  const coverage = h("p", { class: "hint search-coverage" });
  const wider = textButton(t("Search for similar words"), () =>
    retype(widen(input.value, search.resolved.fields?.text)),
  );
  const again = textButton(t("Try again"), () => {
    search.find(search.query);
    store.changed();
  });
  const element = h(
    "section",
    { class: "results", "aria-label": t("Search results") },
    heading,
    list,
    status,
    senders,
    again,
    wider,
    more,
    coverage,
  );

  function retype(text) {
    input.value = text;
    input.focus();
    input.dispatchEvent(new Event("input", { bubbles: true }));
  }

  function draw(query) {
    if (JSON.stringify(query) !== JSON.stringify(search.query)) search.find(query);
    const { fields, choices = [] } = search.resolved;
    heading.textContent = fields?.from
      ? t("Messages from {name}", { name: store.profiles.nameOf(fields.from) })
      : title;
    heading.hidden = !heading.textContent;
    reconcile(
      senders,
      choices.map(({ user, text }) => ({ ...userRow(user, store, () => retype(text)), key: text })),
    );
    rows.draw(search.shown);
    const statusText = query ? statusOf(search) : "";
    if (status.textContent !== statusText)
      // Set the text only when it changes, or screen readers would announce it again.
      status.textContent = statusText;
    element.hidden = !query;
    more.hidden = !search.next;
    const hasFoundNothing =
      query && fields && !search.isLoading && !search.problem && !search.next && search.shown.length === 0;
    wider.hidden = !hasFoundNothing || widen(query.text, fields.text) === query.text;
    coverage.textContent = coverageOf(search, store);
    again.hidden = !search.problem && !search.isIncomplete;
  }
  return { element, draw, search };
}

/**
 * The sidebar's message results across all conversations. Returns {element, draw(text), mayHaveResults()}.
 * `mayHaveResults` is true while the search is running, and if it has found messages.
 */
export function searchResults(store, input) {
  const { element, draw, search } = resultList(store, {
    rowOf: message => resultOf(message, store),
    input,
    title: t("Messages"),
  });
  return {
    element,
    draw: typed => draw(store.client.hello.search && typed.trim() ? { text: typed.trim() } : null),
    mayHaveResults: () => search.isLoading || search.shown.length > 0,
  };
}
