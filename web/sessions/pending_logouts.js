// Revokes tokens at logout. They stay in `localStorage` for retries until the server confirms the revocation.

import { revokeToken } from "../api.js";
import { keyOf } from "../base_url.js";
import { deviceStorage } from "../browser/storage.js";

const PENDING_KEY = keyOf("pending-logouts");
const RETRY_MS = 10_000;

let onAttempt = () => {};

function readPending() {
  return deviceStorage.getItem(PENDING_KEY)?.split(" ") ?? [];
}

function writePending(tokens) {
  if (tokens.length > 0) deviceStorage.setItem(PENDING_KEY, [...new Set(tokens)].join(" "));
  else deviceStorage.removeItem(PENDING_KEY);
}

async function revokeAll(tokens) {
  await Promise.all(
    tokens.map(async token => {
      if (await revokeToken(token)) writePending(readPending().filter(other => other !== token));
    }),
  );
  onAttempt(readPending().length > 0);
}

/** Saves the tokens as pending without waiting for the response, because the tab may close first. */
export function logOut({ token, earlierTokens = [] }) {
  const tokens = [token, ...earlierTokens];
  revokeAll(tokens);
  writePending([...readPending(), ...tokens]);
}

/** Retries now, and until all tokens are revoked. Calls `onChange(isPending)` after each attempt. */
export function retryLogouts(onChange) {
  const retry = () => revokeAll(readPending());
  let timer;
  onAttempt = isPending => {
    clearTimeout(timer);
    if (isPending) timer = setTimeout(retry, RETRY_MS);
    onChange(isPending);
  };
  addEventListener("online", retry);
  retry();
}
