// Simulates an authenticator app with oathtool.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { call } from "./back_end.mjs";

/// Returns a TOTP code. The server also accepts the code of the next time step, so a test that
/// enrols with the current code can use a second code without waiting.
export function codeOf(secret, stepsAhead = 0) {
  const seconds = Math.floor(Date.now() / 1000) + 30 * stepsAhead;
  return execFileSync("oathtool", ["--totp", "--base32", `--now=@${seconds}`, secret])
    .toString()
    .trim();
}

export function wrongCodeOf(secret) {
  const right = [-1, 0, 1, 2].map(steps => codeOf(secret, steps));
  return [..."01234"].map(digit => digit.repeat(6)).find(code => !right.includes(code));
}

/// Enables 2FA for a user. `proof` is { user, password, otp?, secret? }. Returns { user, token,
/// recovery_codes, secret }.
export async function enroll(node, proof) {
  const secret =
    proof.secret ?? (await call(node, "", "POST", "second-factor/start", { user: proof.user })).body.secret;
  const { status, body } = await call(node, "", "POST", "second-factor/enable", {
    ...proof,
    secret,
    new_otp: codeOf(secret),
  });
  assert.equal(status, 200, JSON.stringify(body));
  return { ...body, secret };
}
