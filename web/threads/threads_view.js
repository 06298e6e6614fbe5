// The Threads view: one row for each thread that the user follows.

import { errorText } from "../i18n/errors.js";
import { t, tn } from "../i18n/i18n.js";
import { repliesText } from "../reading/quote.js";
import { timeOf } from "../search/results.js";
import { authorAvatar } from "../ui/avatar.js";
import { textButton } from "../ui/dialog.js";
import { h, icon, orElse } from "../ui/dom.js";
import { authoredText, fullTimeOf } from "../ui/format.js";
import { threadHashOf } from "../ui/names.js";
import { WindowedList } from "../ui/windowed_list.js";
import { FollowedThreads, keyOf } from "./followed_threads.js";
import { setFollowing } from "./thread_state.js";
import "./threads.css";

function previewOf(message, store) {
  return {
    name: message.from === store.me ? t("You") : store.profiles.authorOf(message),
    text: orElse(
      () => store.summaryOf(message),
      () => t("This cannot be shown."),
    ),
  };
}

function stateOf({ conv, root, last, ts, unread, mention }, store) {
  return {
    title: store.titleOf(store.client.conversations.get(conv)),
    root: root ? previewOf(root, store) : { name: t("Earlier message"), text: t("Not available") },
    last: last && previewOf(last, store),
    replies: Math.max(root?.replies ?? 0, last?.reply_number ?? 0, unread),
    when: ts > 0 && timeOf(ts, store.client.nodeTime()),
    unread,
    mention,
  };
}

function linkOf(item, { title, root, last, replies, when, unread, mention }, store) {
  return h(
    "a",
    { class: unread ? "row unread" : "row", href: threadHashOf(item.conv, item.thread) },
    item.root && authorAvatar(item.root, store),
    h(
      "span",
      { class: "row-main" },
      h(
        "span",
        { class: "row-top" },
        h(
          "span",
          { class: "row-name" },
          h("bdi", {}, root.name),
          " ",
          h("span", { class: "thread-place" }, "· ", h("bdi", {}, title)),
        ),
        when && h("time", { class: "row-time", title: fullTimeOf(item.ts) }, when),
      ),
      h("span", { class: "result-text" }, h("bdi", {}, root.text)),
      last && h("span", { class: "row-preview" }, authoredText(last.name, h("bdi", {}, last.text))),
      h(
        "span",
        { class: "row-bottom" },
        repliesText(replies),
        mention && h("span", { class: "badge at", role: "img", "aria-label": t("You are mentioned") }, "@"),
        unread > 0 && h("span", { class: "badge" }, tn("{count} new", "{count} new", unread)),
      ),
    ),
  );
}

function statusOf(threads, count, { client, hasFollowedThreads }) {
  if (client.state === "waiting") return t("Reconnect to load all your threads.");
  if (client.state !== "online" || threads.isLoading) return count > 0 ? "" : t("Loading…");
  if (!hasFollowedThreads) return t("Not available");
  if (threads.error) return errorText(threads.error);
  return count > 0 || threads.next ? "" : t("Threads appear here when you start one, reply, or are mentioned.");
}

/** Returns the view's element, and keeps it rendered until `signal` aborts. */
export function threadsView(store, signal) {
  const threads = new FollowedThreads(store, signal);
  const list = h("ul", { class: "rows" });
  const rows = new WindowedList(list, { keyOf, rowOf });
  const status = h("p", { class: "list-empty", role: "status" });
  const more = textButton(t("Show more"), () => threads.loadMore());
  const again = textButton(t("Try again"), () => threads.reload());

  function rowOf(item) {
    const state = stateOf(item, store);
    const disabled = store.client.state !== "online";
    const unfollow = async () => (await setFollowing(store, item, false)) && threads.remove(item);
    return {
      version: JSON.stringify([state, disabled]),
      build: () =>
        h("li", {}, linkOf(item, state, store), Object.assign(textButton(t("Unfollow"), unfollow), { disabled })),
    };
  }

  function draw() {
    rows.draw(threads.rows);
    const text = statusOf(threads, rows.items.length, store);
    if (status.textContent !== text) status.textContent = text;
    more.hidden = !threads.next || store.client.state !== "online";
    again.hidden = !threads.error;
  }
  signal.addEventListener("abort", store.on("change", draw));
  draw();
  return h("div", { class: "threads-body" }, list, icon("thread"), status, again, more);
}
