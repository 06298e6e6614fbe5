// The screens of the links in emails. Each waits for a click, so that a mail scanner changes nothing.

import { messageCard } from "../entry/card.js";
import { t } from "../i18n/i18n.js";
import { requestEmail, unsubscribe } from "./api.js";

/** `mailed` is {address, code}. `show(element)` replaces the screen. */
export function confirmCard(mailed, session, { show, onDone }) {
  const values = { address: mailed.address, name: session.user };
  async function confirm() {
    await requestEmail("email/confirm", mailed, session);
    show(messageCard(t("Your email address is confirmed"), mailed.address, onDone));
  }
  return messageCard(
    t("Confirm your email address"),
    t(
      "Use {address} for the account {name}? Password reset links will be sent to this address, unless you are an operator.",
      values,
    ),
    confirm,
    t("Confirm"),
  );
}

export function unsubscribeCard(code, { show, onDone }) {
  async function confirm() {
    await unsubscribe(code);
    show(messageCard(t("You are unsubscribed"), t("You can turn these emails on again in the settings."), onDone));
  }
  return messageCard(
    t("Unsubscribe?"),
    t("You will no longer get emails about unread messages."),
    confirm,
    t("Unsubscribe"),
  );
}
