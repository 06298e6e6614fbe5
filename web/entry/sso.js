// Single sign-on (SSO): redirects to the identity provider and handles the callback. The attempt is kept in
// `sessionStorage`, so only this tab can complete it.

import { finishSignOn, startSignOn } from "../api.js";
import { BASE, keyOf } from "../base_url.js";
import { deviceStorage, storeForNextPage, tabStorage } from "../browser/storage.js";
import { entryLinkIn, activationOf } from "./links.js";

const ATTEMPT_KEY = keyOf("sign-on");
const popupKeyOf = state => keyOf(`sign-on-popup:${state}`);

export async function goToProvider({ reauthenticate } = {}) {
  const { url, attempt } = await startSignOn({ redirect_uri: `${BASE}/`, reauthenticate });
  storeForNextPage(tabStorage, ATTEMPT_KEY, JSON.stringify({ attempt, from: location.href }));
  location.assign(url);
}

/**
 * Logs in again in a popup, so that this page keeps its pending actions. Resolves with the fields for `finishSignOn`.
 * The response arrives through `localStorage`, because many providers cut the link between a popup and its opener. For
 * the same reason, a closed popup cannot be detected: the wait lasts until `signal` aborts.
 */
export async function signOnInPopup(signal) {
  const popup = open("", "_blank", "popup,width=520,height=680"); // browsers allow this only directly after a click
  // Without a popup, the login has to leave this page.
  if (!popup) return new Promise((_, reject) => goToProvider({ reauthenticate: true }).catch(reject));
  popup.opener = null; // the provider's pages must not navigate this one
  signal.addEventListener("abort", () => popup.close());
  try {
    const { url, attempt } = await startSignOn({ redirect_uri: `${BASE}/`, reauthenticate: true });
    const key = popupKeyOf(attempt.state);
    storeForNextPage(deviceStorage, key, "");
    signal.addEventListener("abort", () => deviceStorage.removeItem(key));
    popup.location = url;
    return await new Promise(resolve =>
      addEventListener("storage", event => event.key === key && resolve({ attempt, url: event.newValue }), { signal }),
    );
  } catch (error) {
    popup.close();
    throw error;
  }
}

/** If this page is the popup of `signOnInPopup`, passes on the provider's response and returns true. */
export function passResponseToOpener() {
  const key = popupKeyOf(new URLSearchParams(location.search).get("state"));
  if (deviceStorage.getItem(key) === null) return false;
  deviceStorage.setItem(key, location.href);
  return true;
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
