// The lock that marks a private group.

import { t } from "../i18n/i18n.js";
import { isJoinable } from "../invites/rights.js";
import { h, icon } from "./dom.js";

/** Direct messages are private too, but nobody expects otherwise. */
export function isPrivateGroup(one) {
  return one.kind === "group" && !one.groupDm && !(one.open && isJoinable(one));
}

export function privateMark() {
  return h(
    "span",
    { class: "private-mark", role: "img", title: t("Private group"), "aria-label": t("Private group") },
    icon("lock"),
  );
}
