// A node that registers only invited users. An invitation creates one account,
// with the name in it.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { caucus } from "../lib/caucus.mjs";
import { fetch } from "../lib/contract/contract_http.mjs";
import { Node, password } from "../lib/node.mjs";

let node;
before(async () => { node = await Node.start({ args: ["--registration", "invite"] }); });
after(() => node?.remove());

const register = (user, invitation) =>
  node.post("/api/v1/register", { user, password, invitation });

async function invite(...args) {
  const { code, text } = await caucus("admin", "invite", ...args);
  assert.equal(code, 0, text);
  return text.trim();
}

test("an invitation creates one account, with its name", async () => {
  const mode = await fetch(`${node.http}/api/v1/register`);
  assert.deepEqual(await mode.json(), { registration: "invite", setup: true });
  const uninvited = await register("carol");
  assert.equal(uninvited.status, 403);
  assert.match(uninvited.body.detail, /invitation/);
  const invitation = await invite("carol", "--data", node.data);
  assert.equal((await register("eve", invitation)).status, 403);
  assert.equal((await register("carol", invitation)).status, 201);
  assert.equal((await register("carol", invitation)).status, 409);
  await node.login("carol");
});

test("with --url, an invitation is a link to the page", async () => {
  const link = await invite("dan", "--data", node.data, "--url", "https://chat.example/c");
  const [page, invitation] = link.split("#invitation=");
  assert.equal(page, "https://chat.example/c/");
  assert.equal((await register("dan", invitation)).status, 201);
});

test("an invitation for an invalid name is refused", async () => {
  const { code, text } = await caucus("admin", "invite", "Dan B", "--data", node.data);
  assert.notEqual(code, 0);
  assert.match(text, /name/);
});
