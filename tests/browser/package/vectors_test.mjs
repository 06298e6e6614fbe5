// Tests the SDK against the protocol examples in tests/vectors.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, it } from "node:test";

import { Connection } from "../../../clients/javascript/client/connection.js";
import { toJson } from "../../../clients/javascript/client/json.js";
import { FakeTimers, settled } from "../support/fake_timers.mjs";

const vectors = name => JSON.parse(readFileSync(new URL(`../../vectors/${name}.json`, import.meta.url), "utf8"));

/** Opens a connection. `sent` records its outgoing frames. */
async function open() {
  const sent = [];
  const heard = [];
  let socket;
  const connection = new Connection({
    url: "ws://node/ws",
    timers: new FakeTimers(),
    onEvent: event => heard.push(event),
    onEnd: () => {},
    WebSocket: class {
      constructor() {
        socket = this;
        queueMicrotask(() => this.onopen());
      }
      send(text) {
        sent.push(text);
      }
      close() {}
    },
  });
  await connection.opened();
  return { connection, sent, heard, say: text => socket.onmessage({ data: text }) };
}

describe("the examples in tests/vectors", () => {
  it("are commands that the client sends", async () => {
    const { connection, sent, say } = await open();
    const good = vectors("commands").filter(
      ({ json, means }) => means.length === 1 && !means[0].error && !json.startsWith("["),
    );
    assert.ok(good.length > 50);
    for (const { name, json } of good) {
      // The SDK replaces unpaired surrogates before sending.
      const { op, rid, ...fields } = JSON.parse(toJson(JSON.parse(json)));
      const response = connection.request(op, fields);
      await settled();
      const frame = JSON.parse(sent.pop());
      assert.deepEqual(frame, { op, rid: frame.rid, ...fields }, name);
      say(`{"re":${frame.rid},"ok":{}}`);
      await response;
    }
  });

  it("are events that the client understands", async () => {
    const { heard, say } = await open();
    for (const { name, json, value } of vectors("events")) {
      say(json);
      assert.deepEqual(heard.pop(), value, name);
    }
  });

  it("are replies that the client understands", async () => {
    const { connection, sent, say } = await open();
    for (const { name, json, value } of vectors("replies")) {
      const response = connection.request("conv.info").then(
        ok => ({ ok }),
        ({ name: _, message, ...fields }) => ({ err: { ...fields, text: message } }),
      );
      await settled();
      const { rid } = JSON.parse(sent.pop());
      say(json.replace(/"re":\d+/, `"re":${rid}`));
      const { re, ...rest } = value;
      assert.deepEqual(await response, rest, name);
    }
  });
});
