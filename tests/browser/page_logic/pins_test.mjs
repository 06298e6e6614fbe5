// Tests when the web client requests pinned messages, with a fake client.

import assert from "node:assert/strict";
import { it } from "node:test";

import { Emitter } from "../../../web/client/emitter.js";
import { Pins } from "../../../web/state/pins.js";
import { settled } from "../support/fake_timers.mjs";

it("pins are requested only if there are any, and again only after a change", async () => {
  const conversation = { conv: "pinned", mayHavePins: true };
  const asked = [];
  let messages = [{ seq: 3 }];
  const client = Object.assign(new Emitter(), {
    state: "online",
    conversations: new Map([conversation, { conv: "plain", mayHavePins: false }].map(one => [one.conv, one])),
    pins: async conv => asked.push(conv) && { messages },
  });
  const pins = new Pins(client, () => {});
  for (const conv of ["pinned", "plain", "pinned", "plain"]) {
    pins.open(conv);
    await settled();
    assert.equal(pins.has(3), conv === "pinned");
  }
  messages = [];
  client.emit("entries", { conversation, changed: [], entries: [{ ev: "message.deleted", seq: 9, target: 3 }] });
  assert.deepEqual(asked, ["pinned"]);
  pins.open("pinned");
  assert.deepEqual([pins.has(3), asked], [false, ["pinned", "pinned"]]);
});
