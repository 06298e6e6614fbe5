// Translates the errors of the node and of the client by their code.

import { isEnglish, t } from "./i18n.js";

/** `detail` is the error's own text, for the codes that say too little without it. */
function textsByCode(detail) {
  const fault = t("Something went wrong. Reload the page.");
  const loggedOut = t("Your session has ended. Please log in again.");
  const needsCode = t("This login needs a valid code.");
  const busy = t("Too many requests. Wait a moment.");
  const unavailable = t("The server cannot answer right now. Try again in a moment.");
  const unreachable = t("The server cannot be reached. Check your connection.");
  const uncertain = t("The server has not confirmed this. It may or may not have been done.");
  return {
    bad_request: t("The server does not accept this: {detail}", { detail }),
    refused: t("This message is not allowed here: {detail}", { detail }),
    muted: t("You are muted here."),
    forbidden: t("You may not do that."),
    bad_credentials: t("Unknown username or wrong password."),
    otp_required: needsCode,
    bad_otp: needsCode,
    bad_new_otp: needsCode,
    second_factor_required: t("This server requires a second factor."),
    user_exists: t("This username is taken. Choose another one, or log in."),
    user_not_found: t("There is no such user."),
    conv_not_found: t("There is no such conversation, or you are not in it."),
    message_not_found: t("This message does not exist."),
    node_not_found: t("There is no such node in the cluster."),
    not_member: t("This person is not in the group."),
    conflict: t("That is not possible now, because something has changed."),
    too_large: t("That is larger than the limit."),
    too_many_members: t("The group is full."),
    quota_exceeded: t("You have written as much today as you may, or your space for files is full."),
    upgrade_pending: t("This works only after the server's upgrade has finished."),
    closed: t("This message has ended already."),
    expired: t("It has waited too long for a connection."),
    discarded: t("It was discarded."),
    unknown_op: fault,
    hello_required: fault,
    already_hello: fault,
    cursor_expired: fault,
    gap: fault,
    bad_signature: fault,
    bad_token: loggedOut,
    token_expired: loggedOut,
    no_token: loggedOut,
    rate_limited: busy,
    too_many_in_flight: busy,
    unavailable,
    shutting_down: unavailable,
    disconnected: unreachable,
    cannot_connect: unreachable,
    timeout: uncertain,
    internal: uncertain,
    no_answer: uncertain,
    // The reasons of `forbidden` and `bad_token`:
    login_too_old: t("This action needs a recent login."),
    password_reset: t("Your password was reset."),
    removal_pending: t("Your account is being removed."),
    account_removed: t("Your account was removed."),
  };
}

/** The text for people. The page's own errors are translated already, and English readers get
 * the node's text, which is more specific. */
export function errorText({ name, code, reason, message }) {
  if (name !== "CaucusError" || isEnglish()) return message;
  const texts = textsByCode(message);
  return texts[reason] ?? texts[code] ?? message;
}
