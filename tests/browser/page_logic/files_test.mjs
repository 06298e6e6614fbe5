// Tests the web client's attachment logic, without a browser.

import assert from "node:assert/strict";
import { describe, it } from "node:test";

import { boxOf, fileNameOf, kindOf, sizeText } from "../../../web/files/kinds.js";
import { FileLinks } from "../../../web/files/links.js";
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
