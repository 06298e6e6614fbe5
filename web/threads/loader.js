// The sidebar link to the Threads view, and the pane that lazy-loads the view.

import { numberText, t, tn } from "../i18n/i18n.js";
import { h, icon, iconButton } from "../ui/dom.js";
import { THREADS_HASH } from "../ui/names.js";

/** Counts the threads with unread replies, except in muted conversations. */
function countUnreadThreads(store) {
  return [...store.client.conversations.values()]
    .filter(one => one.unreadReplies.length > 0 && store.levelOf(one) !== "nothing")
    .reduce((sum, one) => sum + new Set(store.unreadRepliesOf(one).map(({ thread }) => thread)).size, 0);
}

export function threadsLink(store) {
  const badge = h("span", { class: "badge", role: "img" });
  const link = h(
    "a",
    { class: "sidebar-link", href: THREADS_HASH, hidden: true },
    icon("thread"),
    h("span", {}, t("Threads")),
    badge,
  );
  store.on("change", () => {
    const count = countUnreadThreads(store);
    link.hidden = !store.hasFollowedThreads;
    link.ariaCurrent = store.showsThreads ? "page" : null;
    badge.hidden = count === 0;
    badge.textContent = numberText(count);
    badge.ariaLabel = tn("{count} unread", "{count} unread", count);
  });
  return link;
}

/** Returns {element, draw}. The pane replaces the conversation pane while `store.showsThreads` is true. */
export function threadsPane(store) {
  const element = h("section", { class: "threads-page", "aria-label": t("Threads"), hidden: true });
  let visit = null; // aborted when the view closes

  function open({ signal }) {
    const heading = h("h2", { tabindex: -1 }, t("Threads"));
    const back = iconButton("back", t("Back to the list"), () => store.emit("navigate", "#/"), {
      class: "icon-button back",
    });
    element.append(h("header", { class: "chat-head" }, back, heading));
    heading.focus();
    store.attempt(async () => {
      const { threadsView } = await import("./threads_view.js");
      if (!signal.aborted) element.append(threadsView(store, signal));
    });
  }

  function draw() {
    if (store.showsThreads === Boolean(visit)) return;
    visit?.abort();
    visit = store.showsThreads ? new AbortController() : null;
    element.hidden = !visit;
    element.replaceChildren();
    if (visit) open(visit);
  }
  return { element, draw };
}
