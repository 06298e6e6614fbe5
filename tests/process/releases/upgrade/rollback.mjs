// ./dev check upgrade: tests that until `upgrade finish`, this build stores only what the previous
// release would have stored. This build writes every type of database row, and the previous release
// then opens the data.
import assert from "node:assert/strict";
import { copyFileSync, cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { adminAt, runCli } from "../../lib/caucus.mjs";
import { Node, tempDir } from "../../lib/node.mjs";
import { until } from "../../lib/wait.mjs";
import { WebSites, article } from "../../lib/web_sites.mjs";
import { replay } from "../exchanges.mjs";
import { dropTables, scan } from "../rows.mjs";
import { startProvider } from "../sso.mjs";
import { Story, storyOptions } from "../story.mjs";
import { current, previous } from "./builds.mjs";

const PUSH_TABLE = 18;
const work = tempDir();
const sites = await WebSites.start();
sites.pages["/"] = article({ title: "News", description: "Of today" });
const wrap = [...(await startProvider()), ...sites.wrap];
let exchanges;

async function withNode(build, directory, use = () => {}) {
  const node = await Node.start({ program: build.caucusd, data: join(work, directory), ...storyOptions, wrap });
  try {
    await use(node);
  } finally {
    await node.stop();
  }
}

function copyData(directory) {
  cpSync(join(work, "data"), join(work, directory), { recursive: true });
  return join(work, directory);
}

async function expectResponses(node) {
  for (const exchange of exchanges) await replay(node, exchange);
}

before(async () => {
  await withNode(previous, "data");
  await withNode(current, "data", async node => {
    exchanges = await new Story(node).tell({ purges: false });
    // A node that replays the log would send a pending push and delete its row, so the databases would differ.
    const isPendingPush = ([key]) => key[6] === PUSH_TABLE && key.includes("a:pushed");
    await until("the `clear` push", async () => /^caucus_pushes_sent_total 2$/m.test(await node.metrics()));
    await until("its row to be deleted", () => !scan(node.data, "data").some(isPendingPush), { pause: 200 });
    const { code, text } = await adminAt(node, "backup", "--dir", join(work, "backup"));
    assert.equal(code, 0, text);
  });
});
after(() => rmSync(work, { recursive: true }));

test("the previous release serves the data and the search index of this build", async () => {
  copyData("rolled-back");
  await withNode(previous, "rolled-back", expectResponses);
});

test("the previous release restores a backup of this build", async () => {
  const { code, text } = await runCli(
    previous.caucus,
    "admin",
    "restore",
    "--from",
    join(work, "backup"),
    "--data",
    join(work, "restored"),
  );
  assert.equal(code, 0, text);
  copyFileSync(join(work, "data/token.key"), join(work, "restored/token.key"));
  await withNode(previous, "restored", expectResponses);
});

// This test compares only database keys. The values may differ, because this build encodes unused new
// fields as zeros.
test("both releases apply the same Raft log with the same result", async () => {
  const keysOf = data => scan(data, "data").map(([key]) => key.toString("hex"));
  const replayed = copyData("replayed");
  dropTables(replayed);
  await withNode(previous, "replayed");
  assert.deepEqual(keysOf(replayed), keysOf(join(work, "data")));
  await withNode(previous, "replayed", expectResponses);
});
