// Tests invite-only registration. An activation link creates exactly one account, with the username
// that the link contains.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { caucus } from "../lib/caucus.mjs";
import { fetch } from "../lib/contract/contract_http.mjs";
import { Node, password } from "../lib/node.mjs";

let node;
before(async () => {
  node = await Node.start({ args: ["--registration", "invite"] });
});
after(() => node?.remove());

const register = (user, activation) => node.post("/api/v1/register", { user, password, activation });

async function invite(...args) {
  const { code, text } = await caucus("admin", "invite", ...args);
  assert.equal(code, 0, text);
  return text.trim();
}

test("an activation link creates one account, with its name", async () => {
  const mode = await fetch(`${node.http}/api/v1/register`);
  assert.deepEqual(await mode.json(), { registration: "invite", setup: true });
  const uninvited = await register("carol");
  assert.equal(uninvited.status, 403);
  assert.match(uninvited.body.detail, /activation/);
  const activation = await invite("carol", "--data", node.data);
  assert.equal((await register("eve", activation)).status, 403);
  assert.equal((await register("carol", activation)).status, 201);
  assert.equal((await register("carol", activation)).status, 409);
  await node.login("carol");
});

test("with --url, an activation link leads to the web client", async () => {
  const link = await invite("dan", "--data", node.data, "--url", "https://chat.example/c");
  const [page, activation] = link.split("#activation=");
  assert.equal(page, "https://chat.example/c/");
  assert.equal((await register("dan", activation)).status, 201);
});

test("an activation link for an invalid name is rejected", async () => {
  const { code, text } = await caucus("admin", "invite", "Dan B", "--data", node.data);
  assert.notEqual(code, 0);
  assert.match(text, /name/);
});
