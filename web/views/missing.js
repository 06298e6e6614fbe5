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

  function draw(conv) {
    element.hidden = conv === null;
    const isLoaded = store.client.hasAllConversations && store.client.state === "online";
    // The server does not reveal to non-members whether a group is public or even exists, so just offer to join. Do not
    // offer it for direct conversations (`d:`) or backend-chosen ids (`a:`).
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
