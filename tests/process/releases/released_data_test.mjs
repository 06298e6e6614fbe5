// This build opens the data folder and the backup of every release, and answers
// that release's requests as it did.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { caucus } from "../lib/caucus.mjs";
import { WrongClocks } from "../lib/faults/wrong_clocks.mjs";
import { wordsIn } from "../lib/files.mjs";
import { Node, tempDir } from "../lib/node.mjs";
import { until } from "../lib/wait.mjs";
import { command, replay, send } from "./exchanges.mjs";
import { releases } from "./releases.mjs";
import { dropTables, isTransient, missingRows } from "./rows.mjs";
import { signOn, startProvider } from "./sign_on.mjs";

const withProvider = await startProvider();
const work = tempDir();
const clocks = new WrongClocks();
after(() => {
  clocks.remove();
  rmSync(work, { recursive: true });
});

/// rc.1 did not know the right `mention_all`, which the members of its small groups have now.
const withNewRight = (name, value) =>
  name === "rights" && value.at?.(-1) === "cancel" ? [...value, "mention_all"] : value;

/// Returns the archive's session.json, and `path` to name its files.
function unpack(archive) {
  const folder = mkdtempSync(join(work, "release-"));
  execFileSync("tar", ["-C", folder, "-xf", archive]);
  const path = (name) => join(folder, name);
  return { ...JSON.parse(readFileSync(path("session.json")), withNewRight), path };
}

/// In rc.1 the muted Dan joined by himself. Now Ann, who reads the pins, must add him.
function withoutMutedJoin(exchanges) {
  const { token } = exchanges.find(({ body }) => body?.op === "conv.pins");
  return exchanges.map((exchange) => exchange.body?.op !== "conv.join" ? exchange
    : { ...exchange, token, body: { ...exchange.body, op: "conv.add", members: ["dan"] } });
}

const secretsIn = (exchanges) => [
  exchanges.find(({ body }) => body?.op === "invite.accept").body.code,
  exchanges.find(({ path }) => path.startsWith("/hooks/")).path.split("/")[2]];

/// The node's clock goes back to the release, so that nothing has expired.
async function serve(t, { nowMs, args, operator, exchanges, path }, folder, more = []) {
  const operate = (method, route, answer) =>
    ({ token: operator, method, path: `/api/v1/admin/${route}`, status: 200, answer });
  const wrap = [...clocks.wrap("release", nowMs - Date.now()), ...withProvider];
  const node = await Node.start({ data: path(folder), args, wrap });
  t.after(() => node.remove());
  // First, so that the exchanges meet hooks and invites that have lost their clear copies.
  if (folder === "restored")
    await until("the secrets to leave the files", async () => {
      await send(node, operate("POST", "purge"));
      return (await wordsIn(node.data, secretsIn(exchanges))).length === 0;
    }, { pause: 500 });
  for (const exchange of [...withoutMutedJoin(exchanges), ...more]) await replay(node, exchange);
  assert.equal((await signOn(node, nowMs)).user, "sam");
  await replay(node, operate("POST", "upgrade/finish", {}));
  await replay(node, operate("GET", "cluster", { jobs: [] }));
  // A token of the release gets a row of its own, beside the one for all earlier logins.
  const { token } = exchanges.find(({ body }) => body?.op === "conv.pins");
  const { answer } = await send(node, { token, method: "GET", path: "/api/v1/logins" });
  assert(answer.logins[0].current);
  assert.equal(answer.logins.at(-1).id, "0");
}

for (const { version, dir } of releases) {
  const session = unpack(join(dir, "data.tar.xz"));
  const { path } = session;

  test(`the data of ${version} has every kind of row`, () => {
    const formats = readFileSync(join(dir, "formats.txt"), "utf8");
    assert.deepEqual(missingRows(path("data"), formats), []);
    if (version !== "1.0.0-rc.1") return; // later backups are no RocksDB
    const missing = missingRows(path("backup/node-0"), formats);
    assert(missing.length > 0 && missing.every(isTransient), `${missing}`);
  });

  test(`the backup of ${version} is restored`, async (t) => {
    for (const words of [["backup", "verify"], ["restore", "--data", path("restored")]]) {
      const { code, text } = await caucus("admin", ...words, "--from", path("backup"));
      assert.equal(code, 0, text);
    }
    copyFileSync(path("data/token.key"), path("restored/token.key"));
    const secrets = secretsIn(session.exchanges);
    if (version === "1.0.0-rc.1") assert.deepEqual(await wordsIn(path("restored"), secrets), secrets);
    await serve(t, session, "restored");
  });

  test(`the data folder of ${version} opens, and its interrupted work is finished`, (t) =>
    serve(t, session, "data", session.afterWork));

  test(`the log entries of ${version} are applied with the same result`, (t) => {
    const logs = unpack(join(dir, "logs.tar.xz"));
    dropTables(logs.path("data"));
    return serve(t, logs, "data");
  });
}
