// Shown in place of a conversation that is not here: it is still
// loading, or the user has followed a link to a group or was removed from it.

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

  function draw(conv) {
    element.hidden = conv === null;
    const isLoaded = store.client.hasAllConversations && store.client.state === "online";
    // The node does not tell strangers whether a group is open, or even exists.
    // They can only try to join. That never works for groups that a product has
    // named.
    const mayJoin = store.may("start") && /^(?![da]:)./.test(conv ?? "");
    title.textContent = isLoaded ? t("You are not in this conversation") : t("Loading…");
    text.textContent = !isLoaded
      ? ""
      : mayJoin
        ? t(
            "If the group is public, you can join. If it is private or you were removed, ask one of its " +
              "admins to add you.",
          )
        : t("The link may be invalid or out of date.");
    join.hidden = !isLoaded || !mayJoin;
  }
  return { element, draw };
}
