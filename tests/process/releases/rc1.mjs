// What released_data_test does only for 1.0.0-rc.1. That candidate promised clients
// nothing, so a few answers have changed. No later release may get such a file.
import assert from "node:assert/strict";
import { wordsIn } from "../lib/files.mjs";
import { until } from "../lib/wait.mjs";
import { send } from "./exchanges.mjs";

export const version = "1.0.0-rc.1";

/// A restore raises rc.1's cluster version to that of 1.0.0.
export const restoredClusterVersion = 3;

const tokenOfAnn = exchanges => exchanges.find(({ body }) => body?.op === "conv.pins").token;

/// rc.1 did not know the right `mention_all`, which the members of its small groups have now.
const withNewRight = (name, value) =>
  name === "rights" && value.at?.(-1) === "cancel" ? [...value, "mention_all"] : value;

/// In rc.1 the muted Dan joined by himself. Now Ann must add him.
const withoutMutedJoin = exchanges =>
  exchanges.map(exchange =>
    exchange.body?.op !== "conv.join"
      ? exchange
      : { ...exchange, token: tokenOfAnn(exchanges), body: { ...exchange.body, op: "conv.add", members: ["dan"] } },
  );

export function parseSession(text) {
  const { exchanges, afterWork, ...session } = JSON.parse(text, withNewRight);
  return { ...session, exchanges: withoutMutedJoin(exchanges), crashes: { data: afterWork } };
}

/// rc.1 stored hook tokens and invite codes in the clear. Returns the node of `start`
/// once they have left its folder, so that the exchanges meet the hidden ones.
export async function hideSecrets(folder, { operator, exchanges }, start) {
  const secrets = [
    exchanges.find(({ body }) => body?.op === "invite.accept").body.code,
    exchanges.find(({ path }) => path.startsWith("/hooks/")).path.split("/")[2],
  ];
  assert.deepEqual(await wordsIn(folder, secrets), secrets);
  const node = await start();
  await until(
    "the secrets to leave the files",
    async () => {
      await send(node, { token: operator, method: "POST", path: "/api/v1/admin/purge" });
      return (await wordsIn(folder, secrets)).length === 0;
    },
    { pause: 500 },
  );
  return node;
}

/// A token of rc.1 gets a row of its own, beside the one for all earlier logins.
export async function expectEarlierLogins(node, exchanges) {
  const { answer } = await send(node, { token: tokenOfAnn(exchanges), method: "GET", path: "/api/v1/logins" });
  assert(answer.logins[0].current);
  assert.equal(answer.logins.at(-1).id, "0");
}
