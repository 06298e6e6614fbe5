// Tests race conditions in the SDK's reconnecting socket.

import assert from "node:assert/strict";
import { describe, it } from "node:test";

import { ReconnectingSocket } from "../../../clients/javascript/client/reconnecting_socket.js";
import { FakeTimers, settled } from "../support/fake_timers.mjs";

/** A socket that opens immediately and never receives anything. */
class OpenSocket {
  constructor() {
    queueMicrotask(() => this.onopen?.());
  }
  send() {}
  close() {}
}

describe("a socket", () => {
  it("stays closed if it is closed while the handshake completes", async () => {
    let respond;
    const greeted = new Promise(resolve => (respond = resolve));
    let ready = 0;
    const socket = new ReconnectingSocket({
      spreadMs: () => 0,
      onError: () => {},
      hasNewToken: () => false,
      WebSocket: OpenSocket,
      timers: new FakeTimers(),
      url: ["http://node/"],
      random: () => 0,
      onEvent() {},
      onState() {},
      handshake: () => greeted,
    });
    socket.connect();
    await settled();
    respond(() => ready++);
    socket.close();
    await settled();
    assert.equal(socket.state, "stopped");
    assert.equal(ready, 0);
    await assert.rejects(socket.request("conv.list", {}), { code: "disconnected" });
  });
});
