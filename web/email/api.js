// Requests about email addresses, and requests that send email.

import { fetchJson, post } from "../client/http.js";
import { t } from "../i18n/i18n.js";
import { nodes } from "../nodes.js";

const headersOf = session => (session ? { Authorization: `Bearer ${session.token}` } : {});

/** Returns {email, email_confirmed, email_digests}. */
export function readEmail(session) {
  return fetchJson(nodes.repeating(fetch), "/api/v1/email", { headers: headersOf(session) });
}

/** Sends a request that may cause an email, which is then written in the page's language. */
export function requestEmail(path, fields, session) {
  return post(
    nodes.once(fetch),
    `/api/v1/${path}`,
    { ...fields, language: document.documentElement.lang },
    headersOf(session),
  );
}

export function unsubscribe(code) {
  return post(nodes.repeating(fetch), `/api/v1/email/unsubscribe/${code}`, {});
}

/** Mails a reset link, and returns the text to show. The server does not say whether it sent one. */
export async function requestReset(typed) {
  const name = typed.normalize("NFKC").trim();
  for (const spelling of new Set([name, name.toLowerCase()])) await requestEmail("resets", { user: spelling });
  const sent = t("If this account has a confirmed email address, a reset link is on its way.");
  return name.includes("@") ? `${sent} ${t("An email address works here only if it is also your username.")}` : sent;
}
