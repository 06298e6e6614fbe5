// Passes the fixtures that this build no longer opens through the previous release, as an operator
// would, and archives the results (tests/releases/README.md).
// Usage: CAUCUSD=PREVIOUS_RELEASE/caucusd node upgrade_fixtures.mjs
import assert from "node:assert/strict";
import { copyFileSync, cpSync, existsSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { succeeds } from "../files/album.mjs";
import { backEnd } from "../lib/back_end.mjs";
import { caucus } from "../lib/caucus.mjs";
import { WrongClocks } from "../lib/faults/wrong_clocks.mjs";
import { Node, tempDir } from "../lib/node.mjs";
import { pack, unpack } from "./archives.mjs";
import { command, send } from "./exchanges.mjs";
import { fixturesAt, previousVersion, releases } from "./releases.mjs";
import { startProvider } from "./sso.mjs";

const withProvider = await startProvider();
const work = tempDir();
const clocks = new WrongClocks();

/// Runs a node on the directory `name`. Its clock continues from `session.nowMs`, which then advances.
async function withNode(session, name, use) {
  const offset = session.nowMs - Date.now();
  const wrap = [...clocks.wrap("release", offset), ...withProvider];
  const node = await Node.start({ data: session.path(name), args: session.args, wrap });
  try {
    await use(node, session);
  } finally {
    await node.stop();
  }
  session.nowMs = Date.now() + offset;
}

const admin = (node, { operator }, ...words) =>
  succeeds(caucus("admin", ...words, "--url", node.http, "--token", operator));

async function finishUpgrade(node, session) {
  await admin(node, session, "upgrade", "finish");
  const status = await backEnd(node, session.operator)("GET", "admin/cluster");
  assert.equal(status.cluster_version, previousVersion, "CAUCUSD must be the previous release");
}

/// Continues the release's own backup in `chain`, with one incremental backup before `upgrade finish` and one
/// after it. `session.chain` gets a request and response that depend on each of them.
async function continueChain(session, crash) {
  const { path, exchanges } = session;
  cpSync(path("backup"), path("chain"), { recursive: true });
  cpSync(path(crash), path("continued"), { recursive: true });
  session.chain = [];
  await withNode(session, "continued", async node => {
    const { token: key } = exchanges.find(({ body }) => body?.op === "report.list");
    const ask = async (op, fields) => (await send(node, command(key, op, fields))).answer.ok;
    const conv = "a:chain";
    async function addBackup(text) {
      const { seq } = await ask("msg.send", { conv, cid: text, body: { text } });
      const response = { ok: { messages: [{ body: { text } }] } };
      session.chain.push({ ...command(key, "msg.get", { conv, seqs: [seq] }), status: 200, answer: response });
      await admin(node, session, "backup", "--dir", path("chain"));
    }
    await ask("conv.put", { conv });
    await addBackup("before");
    await finishUpgrade(node, session);
    await addBackup("after");
  });
}

/// Restores `backup`, finishes the upgrade, and replaces `backup` by a new one.
async function renewBackup(session, crash) {
  const { path } = session;
  await succeeds(caucus("admin", "restore", "--from", path("backup"), "--data", path("restored")));
  copyFileSync(path(`${crash}/token.key`), path("restored/token.key"));
  rmSync(path("backup"), { recursive: true });
  await withNode(session, "restored", async node => {
    await finishUpgrade(node, session);
    await admin(node, session, "backup", "--dir", path("backup"));
  });
}

async function upgradeRelease(release) {
  const source = [fixturesAt(release, previousVersion - 1), release.dir].find(existsSync);
  const target = fixturesAt(release, previousVersion);
  mkdirSync(target, { recursive: true });

  const data = unpack(join(source, "data.tar.xz"), work);
  const crashes = Object.keys(data.crashes);
  // Only the newest of these releases wrote a backup that the previous release can continue.
  if (release.clusterVersion === previousVersion - 1) await continueChain(data, crashes[0]);
  else delete data.chain;
  await renewBackup(data, crashes[0]);
  for (const name of crashes) await withNode(data, name, finishUpgrade);
  pack(join(target, "data.tar.xz"), data.path(""), ["backup", ...(data.chain ? ["chain"] : []), ...crashes], data);

  const logs = unpack(join(source, "logs.tar.xz"), work);
  await withNode(logs, "data", finishUpgrade);
  pack(join(target, "logs.tar.xz"), logs.path(""), ["data"], logs);
}

try {
  for (const release of releases) if (release.clusterVersion < previousVersion) await upgradeRelease(release);
} finally {
  clocks.remove();
  rmSync(work, { recursive: true });
}
