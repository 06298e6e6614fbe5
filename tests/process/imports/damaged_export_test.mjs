// Checks that one bad file never stops an export, and that an import notices an incomplete export.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { caucus } from "../lib/caucus.mjs";
import { Importer } from "../lib/importer.mjs";
import { tempDir } from "../lib/node.mjs";
import { upload } from "../lib/uploads.mjs";

const dir = tempDir();
const conv = "a:files";
const names = ["a", "b", "c", "d", "e", "f", "g", "h"];
const ids = {};
let source;

before(async () => {
  source = await Importer.start();
  await source.service.ask("conv.put", { conv });
  for (const name of names) {
    // The first file takes two requests.
    const content = randomBytes(name === "a" ? 2 ** 20 + 100 : 100);
    ids[name] = await upload(source.node, source.key, content, { conv, filename: name });
    await source.service.ask("msg.send", { conv, cid: name, body: {}, files: [{ id: ids[name] }] });
  }
});
after(async () => {
  await source?.remove();
  rmSync(dir, { recursive: true, force: true });
});

/// Exports the server, and checks that exactly the files in `lost` are missing, and are named.
async function expectExport(name, lost, url = source.node.http) {
  const { code, text } = await caucus("export", join(dir, name), "--all", "--url", url, "--key", source.key);
  assert.equal(code, lost.length > 0 ? 1 : 0, text);
  assert.deepEqual(text.match(/(?<=^ {2})\w(?= in a:files)/gm) ?? [], lost, text);
  assert.equal(readdirSync(join(dir, name, "files")).length, names.length - lost.length);
  assert.equal(JSON.parse(readFileSync(join(dir, name, "export.json"))).messages, names.length);
}

test("an export survives every way in which a download can fail", async t => {
  const faults = {
    a: (response, body, isFirst) => response.writeHead(206).end(isFirst ? body : body.subarray(1)),
    b: response => response.writeHead(503).end(),
    c: (response, body) =>
      response.writeHead(206, { "content-length": 100 }).write(body.subarray(1), () => response.destroy()),
    d: response => response.destroy(),
    e: response => response.writeHead(206).end(randomBytes(100)),
    f: response => response.writeHead(409).end(),
    // A passing error loses nothing.
    h: response => delete faults.h && response.writeHead(503).end(),
  };
  const proxy = createServer(async (request, response) => {
    const chunks = [];
    for await (const chunk of request) chunks.push(chunk);
    const { method, headers } = request;
    const reply = await fetch(source.node.http + request.url, {
      method,
      headers: Object.fromEntries(
        ["authorization", "content-type", "range"].filter(x => headers[x]).map(x => [x, headers[x]]),
      ),
      body: method === "GET" ? undefined : Buffer.concat(chunks),
    });
    const body = Buffer.from(await reply.arrayBuffer());
    if (method === "POST")
      current = names.find(name => body.includes('"links"') && body.includes(ids[name])) ?? current;
    if (reply.headers.has("content-range")) response.setHeader("content-range", reply.headers.get("content-range"));
    if (method === "GET" && faults[current]) faults[current](response, body, headers.range.startsWith("bytes=0-"));
    else response.writeHead(reply.status).end(body);
  }).listen(0, "127.0.0.1");
  let current; // the file whose link the export requested last
  t.after(() => proxy.close());
  await once(proxy, "listening");
  await expectExport("proxied", ["a", "b", "c", "d", "e", "f"], `http://127.0.0.1:${proxy.address().port}`);
});

test("an import notices a truncated export, and an export names damaged uploads", async t => {
  const target = await Importer.start();
  t.after(() => target.remove());
  const expectImport = async (name, code, pattern) => {
    const result = await target.run("caucus", join(dir, name));
    assert.equal(result.code, code, result.text);
    assert.match(result.text, pattern);
  };
  await expectExport("whole", []);

  const store = join(source.node.data, "files");
  const pathOf = name =>
    join(
      store,
      readdirSync(store, { recursive: true }).find(path => path.endsWith(ids[name])),
    );
  truncateSync(pathOf("b"), 0);
  writeFileSync(pathOf("d"), randomBytes(100));
  rmSync(pathOf("f"));
  await expectExport("damaged", ["b", "d", "f"]);
  await expectImport("damaged", 1, /and 1 message.*could not export 3 items.*b in a:files: not in the export/s);
  await expectImport("whole", 0, /and 7 messages/);

  const messages = join(dir, "whole/messages/1.jsonl");
  truncateSync(messages, readFileSync(messages).indexOf("\n") + 1);
  await expectImport("whole", 1, /counts 8 messages, but the files have only 1/);
});
