// The screens of the links in emails. Each waits for a click, so that a mail scanner changes nothing.

import { messageCard } from "../entry/card.js";
import { t } from "../i18n/i18n.js";
import { textButton } from "../ui/dialog.js";
import { requestEmail, unsubscribe } from "./api.js";

/** `mailed` is {address, code}. `show(element)` replaces the screen. */
export function confirmCard(mailed, session, { show, onDone }) {
  const values = { address: mailed.address, name: session.user };
  async function confirm() {
    await requestEmail("email/confirm", mailed, session).catch(error => {
      // The link does not name its account, and the server gives the same answer for an expired link.
      if (error.code !== "forbidden" || error.reason) throw error;
      throw new Error(t("This link has expired, or is not for {name}. If it is for another account, log out.", values));
    });
    show(messageCard(t("Your email address is confirmed"), mailed.address, onDone));
  }
  const card = messageCard(
    t("Confirm your email address"),
    t(
      "Use {address} for the account {name}? Password reset links will be sent to this address, unless you are an operator.",
      values,
    ),
    confirm,
    t("Confirm"),
  );
  card.querySelector("form").append(textButton(t("Not now"), onDone, "secondary"));
  return card;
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
