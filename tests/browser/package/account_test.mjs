// Tests the SDK's HTTP requests with a fake `fetch`, and the command that each SDK method sends.

import assert from "node:assert/strict";
import { describe, it } from "node:test";

import { changePassword, login, logout, register, renew } from "../../../clients/javascript/caucus.js";
import { connected, oneConversation, oneGroup } from "../support/client.mjs";
import { settled } from "../support/fake_timers.mjs";

const BASE = "http://node:8080";

/** Returns a fake `fetch` that responds with `status` and `response`, and the list of requests that
 * it records. */
function listener(status, response) {
  const heard = [];
  const fetch = async (url, { method, headers, body }) => {
    heard.push({ url, method, fields: JSON.parse(body), token: headers.Authorization });
    return Response.json(response, { status });
  };
  return { fetch, heard };
}

describe("an account", () => {
  it("sends the requests of the protocol", async () => {
    const { fetch, heard } = listener(200, { user: "anna" });
    const password = "correct horse 9";
    await register(BASE, { user: "anna", password, name: "Anna" }, fetch);
    await login(BASE, { user: "anna", password }, fetch);
    await renew(BASE, { token: "t" }, fetch);
    await changePassword(BASE, { token: "t", password, new_password: "n" }, fetch);
    await logout(BASE, { token: "t" }, fetch);
    assert.deepEqual(await logout(BASE, { token: "t", everywhere: true }, fetch), { user: "anna" });
    assert.deepEqual(
      heard.map(({ url, fields, token }) => [url, fields, token]),
      [
        [`${BASE}/api/v1/register`, { user: "anna", password, name: "Anna" }, undefined],
        [`${BASE}/api/v1/login`, { user: "anna", password }, undefined],
        [`${BASE}/api/v1/token`, {}, "Bearer t"],
        [`${BASE}/api/v1/password`, { password, new_password: "n" }, "Bearer t"],
        [`${BASE}/api/v1/logout`, {}, "Bearer t"],
        [`${BASE}/api/v1/logout`, { everywhere: true }, "Bearer t"],
      ],
    );
  });

  it("fails with the node's error code, or says that the node cannot be reached", async () => {
    const fields = { user: "anna", password: "x" };
    const rejecting = listener(401, { status: 401, code: "bad_credentials", detail: "No." });
    await assert.rejects(login(BASE, fields, rejecting.fetch), {
      code: "bad_credentials",
      message: "No.",
      retry: false,
    });
    await assert.rejects(renew(BASE, { token: "t" }, listener(503, { code: "unavailable" }).fetch), {
      code: "unavailable",
      retry: true,
    });
    await assert.rejects(login(BASE, fields, listener(502, {}).fetch), { code: "unavailable", retry: true });
    await assert.rejects(
      login(BASE, fields, async () => {
        throw new TypeError("refused");
      }),
      { code: "disconnected", retry: true },
    );
  });
});

describe("a token", () => {
  it("can be replaced before the old one expires", async () => {
    const node = oneConversation();
    const { client } = await connected(node);
    client.on("unauthorized", () => assert.fail("the new one is good"));
    client.setToken("new");
    node.drop(4101);
    await settled();
    assert.equal(client.state, "online");
    assert.equal(node.heard.findLast(({ op }) => op === "hello").token, "new");
  });

  it("can be replaced after the node has rejected it", async () => {
    const node = oneConversation();
    const { client } = await connected(node);
    let told = 0;
    client.on("unauthorized", () => {
      ++told;
      client.setToken("new");
      client.connect();
    });
    node.drop(4101);
    await settled();
    assert.deepEqual([told, client.state], [1, "online"]);
  });
});

it("each method of the client sends its command", async () => {
  const { node } = oneGroup(1);
  const { client } = await connected(node);
  node.heard = [];
  await client.watch(["ben"]);
  await client.unwatch();
  await client.addContact("ben");
  await client.removeContact("ben");
  await client.contacts({ limit: 5 });
  await client.history("c", { before: 2 });
  await client.conversation("c");
  await client.members("c", { limit: 1 });
  assert.deepEqual(
    node.heard.map(({ rid, ...command }) => command),
    [
      { op: "presence.watch", users: ["ben"] },
      { op: "presence.unwatch" },
      { op: "contact.add", user: "ben" },
      { op: "contact.remove", user: "ben" },
      { op: "contact.list", limit: 5 },
      { op: "msg.history", conv: "c", before: 2 },
      { op: "conv.info", conv: "c" },
      { op: "conv.members", conv: "c", limit: 1 },
    ],
  );
});
