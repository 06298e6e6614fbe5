// Translates server and SDK errors by error code.

import { isEnglish, t } from "./i18n.js";

/** `detail` is the original error message. A moderation webhook writes it for users. */
function textsByCode(detail, retryAfterMs) {
  const fault = t("Something went wrong. Reload the page.");
  const loggedOut = t("Your session has ended. Please log in again.");
  const needsCode = t("Enter a valid authentication code.");
  const busy = t("Too many requests. Wait a moment.");
  const unavailable = t("The server is temporarily unavailable. Try again in a moment.");
  const unreachable = t("The server cannot be reached. Check your connection.");
  const uncertain = t("The server did not confirm the action. It may still have succeeded.");
  return {
    bad_request: t("The server rejected the request. Check what you entered."),
    refused: t("This message is not allowed here: {detail}", { detail }),
    muted: t("You are timed out in this group."),
    forbidden: t("You don't have permission to do that."),
    bad_credentials: t("Unknown username or wrong password."),
    otp_required: needsCode,
    bad_otp: needsCode,
    bad_new_otp: needsCode,
    second_factor_required: t("This server requires two-factor authentication."),
    user_exists: t("This username is taken. Choose another one, or log in."),
    user_not_found: t("User not found."),
    conv_not_found: t("This conversation does not exist, or you are not a member."),
    message_not_found: t("This message does not exist."),
    node_not_found: t("Node not found."),
    not_member: t("This user is not a member of the group."),
    conflict: t("This action conflicts with a recent change."),
    too_large: t("The size limit was exceeded."),
    too_many_members: t("The group is full."),
    // Only the daily quota resets. Over HTTP, the file quota has the default `Retry-After` of 1 s.
    quota_exceeded:
      retryAfterMs > 1000
        ? t("You have reached your daily quota.")
        : t("Your file storage is full. Delete some of your files."),
    upgrade_pending: t("This feature will be available when the server upgrade is complete."),
    closed: t("This message has already finished streaming."),
    expired: t("The message expired while waiting for a connection."),
    discarded: t("The message was discarded."),
    storage_failed: t("Browser storage is blocked or full. Allow cookies and site data for this site, and try again."),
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
    // The remaining keys are values of `reason`, which refines the error codes `forbidden` and `bad_token`.
    login_too_old: t("This action needs a recent login."),
    slow_mode: t("Slow mode is on. Wait before you send again."),
    password_reset: t("Your password was reset."),
    removal_pending: t("Your account is being deleted."),
    account_removed: t("Your account was deleted."),
  };
}

/** A failed `import()` has no error code. Chromium and Firefox use the first phrase, and WebKit uses the second. */
const IMPORT_FAILURE = /dynamically imported module|Importing a module script/;

/**
 * Returns the user-facing message for an error. The web client's own errors are already translated. In English, the
 * server's message is used, because it is more specific.
 */
export function errorText({ name = Error.name, code, reason, message, retry_after_ms, cause }) {
  if (name === TypeError.name && IMPORT_FAILURE.test(message))
    return t("This page could not be loaded. Please reload it.");
  const isFromBrowser = code === "disconnected" && cause; // such as "Failed to fetch"
  if (name === Error.name || (isEnglish() && !isFromBrowser)) return message;
  const texts = textsByCode(message, retry_after_ms);
  return texts[reason] ?? texts[code] ?? t("Something went wrong. Reload the page.");
}

/** Says why an unsent message was refused. The text stays for long, so it must not name the wait of slow mode. */
export function refusalText(outcome) {
  return outcome.reason === "slow_mode" ? t("Slow mode was on.") : errorText(outcome);
}

/** Returns the server's English text if the translated message is too general to name the cause. */
export function errorDetail({ name, code, reason, message, detail }) {
  const isGeneral = name === "CaucusError" && !reason && ["bad_request", "forbidden", "conflict"].includes(code);
  return detail ?? (isGeneral && !isEnglish() ? message : undefined);
}

/** Returns an error with the user-facing message `text` in place of that of `error`. */
export function reworded(error, text, detail = errorDetail(error)) {
  return Object.assign(new Error(text), { code: error.code, retry: error.retry, detail });
}

/**
 * Returns a `catch` handler for a request whose error codes mean something more specific than usual. `texts` has a
 * translated sentence for each of them. English keeps the server's message.
 */
export function explainErrors(texts) {
  return error => {
    if (isEnglish() || error.reason || !texts[error.code]) throw error;
    throw reworded(error, texts[error.code], error.detail ?? error.message);
  };
}

export const weakPasswordText = () => t("This password is too easy to guess. Choose a longer or less common one.");
export const invalidLinkText = () => t("The link is invalid. Check that it is complete, or ask for a new one.");
