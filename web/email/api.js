// Requests about email addresses, and requests that send email.

import { fetchJson, post } from "../client/http.js";
import { usernamesFor } from "../entry/links.js";
import { errorText, explainErrors } from "../i18n/errors.js";
import { t } from "../i18n/i18n.js";
import { nodes } from "../nodes.js";
import { showPrompt } from "../ui/ask.js";
import { h } from "../ui/dom.js";
import { isUserId } from "../ui/names.js";

const headersOf = session => (session ? { Authorization: `Bearer ${session.token}` } : {});

/** Returns {email, email_confirmed, email_digests}. */
export function readEmail(session) {
  return fetchJson(nodes.repeating(fetch), "/api/v1/email", { headers: headersOf(session) });
}

/** Whether a response of `readEmail` has this address. As on the server, letter case does not matter. */
export const hasAddress = (stored, address) => stored?.email?.toLowerCase() === address.toLowerCase();

/** Sends a request that may cause an email, which is then written in the page's language. */
export function requestEmail(path, fields, session) {
  return post(
    nodes.once(fetch),
    `/api/v1/${path}`,
    { ...fields, language: document.documentElement.lang },
    headersOf(session),
  ).catch(
    explainErrors({
      refused: t("The email could not be sent. Try again later."),
      ...(fields.address && { bad_request: t("Enter a valid email address.") }),
    }),
  );
}

export function unsubscribe(code) {
  return post(nodes.repeating(fetch), `/api/v1/email/unsubscribe/${code}`, {});
}

/** Mails a reset link, and returns the text to show. The server does not say whether it sent one. */
export async function requestReset(typed) {
  const names = usernamesFor(typed);
  if (!isUserId(names[0])) throw new Error(t("Enter your username."));
  for (const user of names) await requestEmail("resets", { user });
  // Accounts cannot be found by their address, but a backend or an import may have chosen one as the username.
  if (typed.normalize("NFKC").includes("@"))
    throw new Error(t("Enter your username, not your email address. If they are the same, check your inbox."));
  return t("If this account has a confirmed email address, a reset link is on its way.");
}

/** The address that received the invitation is confirmed at once. Any other gets a confirmation link. */
function storeAddress(address, mailed, session) {
  return address.toLowerCase() === mailed.address.toLowerCase()
    ? requestEmail("email/confirm", mailed, session)
    : requestEmail("email", { address }, session);
}

/** A request that has failed may still have stored the address. `stored` is null if the server cannot be asked. */
function describeFailure(address, stored) {
  if (hasAddress(stored, address))
    return [
      t("Your email address is not confirmed yet"),
      t("Your account is ready. You can get a confirmation link for {address} later in the settings.", { address }),
    ];
  return [
    stored ? t("Your email address was not saved") : t("Your email address may not have been saved"),
    t("Your account is ready. You can add {address} later in the settings.", { address }),
  ];
}

/** The account works without the address, so after a failure the user can retry or continue. */
export async function storeAddressOrExplain(address, mailed, session) {
  try {
    await storeAddress(address, mailed, session);
  } catch (error) {
    const stored = await readEmail(session).catch(() => null);
    if (hasAddress(stored, address) && stored.email_confirmed) return; // only the response was lost
    const [title, text] = describeFailure(address, stored);
    const dialog = showPrompt(
      title,
      `${text} ${errorText(error)}`,
      h("button", { class: "quiet" }, t("Continue")),
      h("button", { class: "primary", value: "retry" }, t("Try again")),
    );
    await new Promise(resolve => dialog.addEventListener("close", resolve));
    if (dialog.returnValue === "retry") await storeAddressOrExplain(address, mailed, session);
  }
}
