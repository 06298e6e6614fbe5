// Tests that an SDK with several node URLs fails over its HTTP requests when a node is down or hangs.

import assert from "node:assert/strict";
import { describe, it } from "node:test";

import { login, register } from "../../../clients/javascript/caucus.js";
import { CaucusServer } from "../../../clients/javascript/server.js";
import { FakeTimers } from "../support/fake_timers.mjs";

const works = async () => Response.json({ ok: {} });
const isDead = async () => {
  throw new TypeError("fetch failed");
};
const rejects = (status, code) => async () => Response.json({ code }, { status });
const hangs = (_path, { signal }) =>
  new Promise((_resolve, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
const isReadyBut = node => (path, options) => (path === "/readyz" ? works : node)(path, options);

/** Creates a fake cluster. `asked` records the node index of each request, except for health probes. */
function clusterOf(...nodes) {
  const url = nodes.map((_node, index) => `http://n${index}`);
  const timers = new FakeTimers();
  const asked = [];
  const fetch = (address, options) => {
    const { origin, pathname } = new URL(address);
    if (pathname !== "/readyz") asked.push(url.indexOf(origin));
    return nodes[url.indexOf(origin)](pathname, options);
  };
  return { url, fetch, timers, asked, nodes, server: new CaucusServer({ url, key: "ck_1", fetch, timers }) };
}

describe("a client with several URLs", () => {
  it("skips nodes that are down, partitioned or hung, and stays with the one that works", async () => {
    const { server, timers, asked } = clusterOf(isDead, rejects(503), hangs, works);
    await Promise.all([server.asUser("ann").send("a:1", {}), timers.advance(5_000)]);
    await server.putUser("bob");
    assert.deepEqual(asked, [0, 1, 2, 3, 3]);
  });

  it("does not fail over after a rejection", async () => {
    const { url, fetch, asked } = clusterOf(isDead, rejects(401, "bad_credentials"), works);
    await assert.rejects(login(url, {}, fetch), { code: "bad_credentials" });
    assert.deepEqual(asked, [0, 1]);
  });

  it("sends a non-idempotent request once, to a node that is ready", async () => {
    const { server, url, fetch, asked } = clusterOf(isDead, rejects(503), isReadyBut(isDead), works);
    await assert.rejects(register(url, {}, fetch), { code: "disconnected" });
    await assert.rejects(server.command("invite.create"), { code: "disconnected" });
    assert.deepEqual(asked, [2, 2]);
  });

  it("abandons a long poll only when its node is unresponsive and another node responds", async () => {
    const { server, timers, asked, nodes } = clusterOf(isReadyBut(hangs), works);
    const event = server.events({ after: "1" }).next();
    await timers.advance(10_000);
    nodes.fill(hangs);
    await timers.advance(10_000);
    assert.deepEqual(asked, [0]);
    nodes[1] = async () => Response.json({ events: [{ cursor: "2" }] });
    await timers.advance(10_000);
    assert.equal((await event).value.cursor, "2");
  });

  it("rejects an empty list", () => assert.throws(() => clusterOf(), TypeError));
});
