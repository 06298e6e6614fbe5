// Tests the web client's attachment logic, without a browser.

import assert from "node:assert/strict";
import { describe, it } from "node:test";

import { boxOf, fileNameOf, kindOf, sizeText } from "../../../web/files/kinds.js";
import { FileLinks } from "../../../web/files/links.js";
import { removeMp4Metadata } from "../../../web/files/mp4.js";
import { FakeTimers, settled } from "../support/fake_timers.mjs";

describe("an untrusted file", () => {
  it("is shown as a download if it could execute, or is too large to load automatically", () => {
    for (const [type, size] of [
      ["image/svg+xml", 1],
      ["text/html", 1],
      ["image/png", 9e7],
    ])
      assert.equal(kindOf({ type, size }), "file");
  });

  it("cannot fill the screen, or hide its extension", () => {
    assert.deepEqual(boxOf({ width: 1, height: 1e9 }), { width: 64, height: 320 });
    assert.equal(fileNameOf({ name: "a\u202egpj\n.exe" }), "agpj.exe");
  });

  it("has a compactly formatted size", () =>
    assert.deepEqual([0, 1234, 100 << 20].map(sizeText), ["0 bytes", "1.2 KB", "100 MB"]));
});

describe("signed file URLs", () => {
  it("share a request, follow the node, and are renewed before they expire", async () => {
    const timers = new FakeTimers();
    const asked = [];
    const client = {
      state: "online",
      url: "ws://one/chat/ws",
      nodeTime: () => timers.now(),
      fileLinks: async ids => ({
        links: [{ id: "a", path: `/${asked.push(ids)}`, expires: timers.now() + 30 * 60_000 }],
      }),
    };
    const links = new FileLinks(client, () => {}, timers);
    const draw = () => ["a", "gone"].map(id => links.urlOf(id));
    draw();
    await settled();
    assert.deepEqual(draw(), ["http://one/chat/1", undefined]);
    await timers.advance(26 * 60_000);
    assert.deepEqual(asked, [["a", "gone"]]);
    client.url = "ws://two/ws";
    assert.equal(draw()[0], "http://two/1");
    await settled();
    assert.equal(draw()[0], "http://two/2");
  });
});

describe("an MP4 file", () => {
  const box = (type, content) => `\0\0\0${String.fromCharCode(8 + content.length)}${type}${content}`;
  const film = tag =>
    Buffer.from(
      box("ftyp", "isom") +
        "\0\0\0\x01mdat\0\0\0\0\0\0\0\x14udta" +
        box("moov", box("trak", box("tkhd", "size") + tag("meta")) + tag("udta")) +
        tag("uuid"),
    );
  const tagged = film(type => box(type, "Paris"));

  it("loses its metadata, and all offsets stay the same", async () =>
    assert.deepEqual(
      Buffer.from(await (await removeMp4Metadata(new Blob([tagged]))).arrayBuffer()),
      film(() => box("free", "\0".repeat(5))),
    ));

  it("keeps its size or is rejected, whichever byte is damaged", async () => {
    for (const index of tagged.keys())
      for (const byte of [0, 1, 255]) {
        const damaged = Buffer.from(tagged).fill(byte, index, index + 1);
        const outcome = await removeMp4Metadata(new Blob([damaged])).catch(error => error);
        assert.ok(outcome instanceof RangeError || outcome.size === tagged.length);
      }
  });
});
