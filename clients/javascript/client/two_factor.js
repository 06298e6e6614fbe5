// REST calls for two-factor authentication (2FA). caucus.d.ts documents each function.

import { checkedOptions, TOKEN_FIELDS } from "./checks.js";
import { askWith, post } from "./http.js";
import { nodesOf } from "./node_list.js";

const PATH = "/api/v1/second-factor";

export async function secondFactor(base, fields, fetch = globalThis.fetch) {
  const { token } = checkedOptions(fields, ...TOKEN_FIELDS);
  return askWith(token, nodesOf(base).repeating(fetch), "GET", PATH);
}

export async function startSecondFactor(base, fields, fetch = globalThis.fetch) {
  return post(nodesOf(base).repeating(fetch), `${PATH}/start`, checkedOptions(fields, "user"));
}

export async function enableSecondFactor(base, fields, fetch = globalThis.fetch) {
  return post(
    nodesOf(base).once(fetch),
    `${PATH}/enable`,
    checkedOptions(fields, "user", "password", "otp", "secret", "new_otp"),
  );
}

export async function disableSecondFactor(base, fields, fetch = globalThis.fetch) {
  return post(nodesOf(base).once(fetch), `${PATH}/disable`, checkedOptions(fields, "user", "password", "otp"));
}

export async function renewRecoveryCodes(base, fields, fetch = globalThis.fetch) {
  return post(nodesOf(base).once(fetch), `${PATH}/renew`, checkedOptions(fields, "user", "password", "otp"));
}
