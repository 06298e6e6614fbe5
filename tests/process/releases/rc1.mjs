// Special cases in released_data_test.mjs for 1.0.0-rc.1. The release candidate made no API
// compatibility promise, so a few responses have changed. No later release may have such
// exceptions.
import assert from "node:assert/strict";
import { wordsIn } from "../lib/files.mjs";
import { until } from "../lib/wait.mjs";
import { send } from "./exchanges.mjs";

export const version = "1.0.0-rc.1";

/// A restore raises rc.1's cluster version to that of 1.0.0.
export const restoredClusterVersion = 3;

const tokenOfAnn = exchanges => exchanges.find(({ body }) => body?.op === "conv.pins").token;

/// rc.1 lacked the permission `mention_all`, which members of its small groups now have.
const withNewRight = (name, value) =>
  name === "rights" && value.at?.(-1) === "cancel" ? [...value, "mention_all"] : value;

/// In rc.1, the timed-out user Dan could join by himself. Now Ann must add him.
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

/// rc.1 stored incoming webhook tokens and invite codes in plaintext. Returns the node from `start`
/// once the plaintext is gone from its data directory, so that the replayed requests use the
/// migrated secrets.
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

/// Checks that an rc.1 token gets its own session record, in addition to the shared record for all
/// earlier sessions.
export async function expectEarlierLogins(node, exchanges) {
  const { answer } = await send(node, { token: tokenOfAnn(exchanges), method: "GET", path: "/api/v1/logins" });
  assert(answer.logins[0].current);
  assert.equal(answer.logins.at(-1).id, "0");
}
