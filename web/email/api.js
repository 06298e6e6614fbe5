// Requests about email addresses, and requests that send email.

import { fetchJson, post } from "../client/http.js";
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
