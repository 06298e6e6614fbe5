// Single sign-on (SSO): redirects to the identity provider and handles the callback. The attempt is kept in
// `sessionStorage`, so only this tab can complete it.

import { finishSignOn, startSignOn } from "../api.js";
import { BASE, keyOf } from "../base_url.js";
import { storeForNextPage, tabStorage } from "../browser/storage.js";
import { entryLinkIn, activationOf } from "./links.js";

const ATTEMPT_KEY = keyOf("sign-on");

export async function goToProvider() {
  const { url, attempt } = await startSignOn(`${BASE}/`);
  storeForNextPage(tabStorage, ATTEMPT_KEY, JSON.stringify({ attempt, from: location.href }));
  location.assign(url);
}

export function isBackFromProvider() {
  const query = new URLSearchParams(location.search);
  return query.has("state") && (query.has("code") || query.has("error"));
}

/** Handles the SSO callback and restores the original URL. Returns the new session, or throws a user-facing error. */
export function takeProviderResponse() {
  const url = location.href;
  const { attempt, from = `${BASE}/` } = JSON.parse(tabStorage.getItem(ATTEMPT_KEY)) ?? {};
  tabStorage.removeItem(ATTEMPT_KEY);
  history.replaceState(null, "", from);
  const link = entryLinkIn(location.hash);
  return finishSignOn({
    attempt,
    url,
    invite: link?.kind === "invite" ? link.code : undefined,
    activation: activationOf(location.hash) || undefined,
  });
}
