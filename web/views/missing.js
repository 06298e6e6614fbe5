// The placeholder for a conversation that is still loading, or that the user is not a member of.

import { t } from "../i18n/i18n.js";
import { h, icon } from "../ui/dom.js";

/** Returns {element, draw(conv)}. `conv`: the missing conversation, or null. */
export function missingView(store, onBack) {
  const title = h("h2");
  const text = h("p");
  const join = h(
    "button",
    {
      type: "button",
      class: "primary",
      onClick: async () => {
        join.disabled = true;
        await store.attempt(() => store.client.join(store.openConv));
        join.disabled = false;
      },
    },
    t("Join"),
  );
  const element = h(
    "div",
    { class: "empty" },
    icon("people"),
    title,
    text,
    join,
    h("button", { type: "button", class: "quiet back", onClick: onBack }, t("Back to the list")),
  );

  let requested = null; // the conversation and message whose preview was last requested
  let preview = null;

  function requestPreview(conv) {
    const seq = store.reading.target?.seq;
    const key = conv && `${conv} ${seq}`;
    if (key === requested) return;
    requested = key;
    preview?.element.remove();
    preview = null;
    if (!conv) return;
    import("../reading/preview.js")
      .then(({ loadPreview }) => loadPreview(store, conv, seq))
      .then(loaded => {
        if (key !== requested || preview) return;
        preview = loaded;
        title.after(preview.element);
        draw(conv);
        preview.reveal();
      })
      .catch(() => {}); // the group is private, or hides its history
  }

  function draw(conv) {
    element.hidden = conv === null;
    const isLoaded = store.client.hasAllConversations && store.client.state === "online";
    // The server does not reveal to non-members whether a group is public or even exists, so just offer to join.
    const mayPreview = store.may("start") && /^(?!d:)./.test(conv ?? "");
    requestPreview(isLoaded && mayPreview && store.client.knows("conv.preview") ? conv : null);
    // In an embedded chat, the host application decides who is in a group with a backend-chosen id (`a:`).
    const former = store.former.get(conv);
    // A preview proves that the group has become public since.
    const isShutOut = former?.isBanned || (former?.isPrivate && !preview);
    const mayJoin = mayPreview && !isShutOut && (preview !== null || parent === window || !conv.startsWith("a:"));
    title.textContent = isLoaded ? t("You are not in this conversation") : t("Loading…");
    text.textContent = !isLoaded
      ? ""
      : mayJoin
        ? t(
            "If the group is public, you can join. If it is private or you were removed, ask one of its " +
              "admins to add you.",
          )
        : mayPreview && isShutOut
          ? t("To join it again, ask to be added.")
          : t("The link may be invalid or out of date.");
    join.hidden = !isLoaded || !mayJoin;
    if (!preview) return;
    title.textContent = preview.title || t("Untitled group");
    if (mayJoin) text.textContent = t("This is a preview. Join to see new messages.");
  }
  return { element, draw };
}
