// Tests that an image which clients display automatically cannot take gigabytes to decode.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Client } from "../lib/client.mjs";
import { Node } from "../lib/node.mjs";
import { addressOf, download, upload } from "../lib/uploads.mjs";
import { pngWithSide } from "../lib/web_sites.mjs";

const filetype = "image/png";
let node, token, ann, conv;

before(async () => {
  node = await Node.start();
  const [account] = await node.accounts("ann");
  ({ token } = account);
  ann = await Client.open(node, account);
  ({ conv } = await ann.ask("conv.create", { kind: "group", title: "alone", members: [] }));
});
after(() => node?.remove());

test("a decompression bomb is rejected as an avatar, group picture or thumbnail", async () => {
  for (const [side, metadata, options] of [
    [20000, { filetype }],
    [4097, { filetype: "image/gif" }],
    [20000, { filetype, conv }, { chunkSize: 9 }],
  ])
    await assert.rejects(upload(node, token, pngWithSide(side), metadata, options), { status: 413 });
  assert.deepEqual((await ann.ask("file.list")).files, []);
  await ann.ask("profile.set", { avatar: await upload(node, token, pngWithSide(4096), { filetype }) });
});

test("`?image` checks the content of a stored file, which can still be downloaded", async () => {
  const padded = side => Buffer.concat([pngWithSide(side), Buffer.alloc(1 << 20)]);
  for (const [bytes, metadata, status] of [
    [pngWithSide(4096), { filetype }, 200],
    [padded(7000), { filetype }, 200],
    [pngWithSide(4097), { filetype }, 413],
    [pngWithSide(20000), {}, 413],
    [padded(20000), { filetype }, 413],
    [Buffer.from("\0\0\0 ftypavif"), { filetype }, 415],
  ]) {
    const id = await upload(node, token, bytes, { conv, ...metadata });
    const response = await fetch(`${await addressOf(node, token, id)}?image`, { headers: { range: "bytes=9-" } });
    assert.deepEqual(
      [response.status, bytes.equals(Buffer.from(await response.arrayBuffer()))],
      [status, status === 200],
    );
    assert(bytes.equals(await download(node, token, id)));
  }
});
