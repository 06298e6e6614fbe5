// Tests what the command line says about a server with a damaged database, or an unfinished upgrade.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { succeeds } from "../files/album.mjs";
import { adminAt, caucus } from "../lib/caucus.mjs";
import { flipBit, flipStoredText } from "../lib/damage.mjs";
import { Importer } from "../lib/importer.mjs";
import { binary, Node, run, tempDir } from "../lib/node.mjs";

async function begin(t, options) {
  const [importer, place] = [await Importer.start(options), tempDir()];
  t.after(() => importer.remove().finally(() => rmSync(place, { recursive: true })));
  const folder = join(place, "export");
  const exportAll = () => caucus("export", folder, "--all", "--url", importer.node.http, "--key", importer.key);
  return { importer, folder, exportAll };
}

test("an export names the messages in a damaged block, and has all others", async t => {
  const { importer, folder, exportAll } = await begin(t);
  const { node, service } = importer;
  const texts = Array.from({ length: 150 }, () => randomBytes(750).toString("base64"));
  await service.ask("conv.put", { conv: "a:long" });
  const seqs = [];
  for (const text of texts) seqs.push((await service.send("a:long", text)).seq);
  await node.kill();
  await node.up(); // moves the messages to an SST file
  await node.kill();
  flipStoredText(node, texts[60].slice(100, 108));
  await node.up();

  const { code, text } = await exportAll();
  assert.equal(code, 1, text);
  const [, from, to] =
    /seqs (\d+) to (\d+) of a:long: the server cannot read its database/.exec(text) ?? assert.fail(text);
  assert(to - from < 40, text);
  const lines = readFileSync(join(folder, "messages/1.jsonl"), "utf8").trim().split("\n");
  assert.deepEqual(
    lines.map(line => JSON.parse(line).body.text),
    texts.filter((_, i) => seqs[i] < from || seqs[i] > to),
  );
  assert.equal(JSON.parse(readFileSync(join(folder, "export.json"))).lost, 1);
});

test("status names the corruption that keeps a single node from starting", async t => {
  const node = await Node.start();
  t.after(() => node.remove());
  await node.stop();
  const status = () => caucus("admin", "status", "--data", node.data);
  assert.doesNotMatch((await status()).text, /corrupt/);
  flipBit(join(node.data, "db", readFileSync(join(node.data, "db/CURRENT"), "utf8").trim()), 10);
  assert.notEqual((await run(["--data", node.data, "--listen", `127.0.0.1:${node.port}`])).code, 0);
  assert.match((await status()).text, /^CRITICAL: no node is running.* its database is corrupt: .*--repair/);
});

test("an import needs a finished upgrade before it creates anything", async t => {
  const source = await begin(t);
  await source.importer.node.register("ann");
  await succeeds(source.exportAll());
  const { importer } = await begin(t, { program: `${binary}-older` });
  await importer.node.stop();
  importer.node.program = binary;
  await importer.node.up();

  const refused = await importer.run("caucus", source.folder);
  assert.equal(refused.code, 1, refused.text);
  assert.match(refused.text, /nothing was imported[^]*upgrade finish/);
  await succeeds(adminAt(importer.node, "upgrade", "finish"));
  assert.match(await succeeds(importer.run("caucus", source.folder)), /1 user/);
});
