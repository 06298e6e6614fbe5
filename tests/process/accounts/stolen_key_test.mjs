// Tests recovery from a stolen API key: one command lists every backdoor that the attacker created
// with the key, and another command revokes them all.
import assert from "node:assert/strict";
import { statfsSync } from "node:fs";
import { after, before, describe, test } from "node:test";
import { addKey, backEnd, call, password_hash } from "../lib/back_end.mjs";
import { adminAt } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { Node } from "../lib/node.mjs";
import { adminToken } from "../lib/token.mjs";
import { until } from "../lib/wait.mjs";

const url = "https://thief.invalid/";
const device = name => ({ device: name, kind: "webhook", url, secret: "a secret of a webhook" });

/// Runs `caucus admin key ...`, and returns the lines that list something.
async function listed(node, ...args) {
  const { code, text } = await adminAt(node, "key", ...args);
  assert.equal(code, 0, text);
  return text.split("\n").filter(line => /^\S/.test(line));
}

const statusOf = async (node, token) => (await call(node, token, "GET", "sync")).status;

describe("in a cluster of three nodes", () => {
  let cluster;
  before(async () => {
    cluster = await Cluster.start(3);
    // Wait for stable shard leaders: `key revoke` writes to every shard, and a leadership transfer can
    // interrupt it.
    await cluster.leadersPlaced();
  });
  after(() => cluster?.remove());

  test("every backdoor is listed and revoked, also after key remove", async () => {
    const [node, other, third] = cluster.nodes;
    const shop = backEnd(node, await addKey(node, "shop"));
    const [eve, mal, own] = await node.accounts("eve", "mal", "own", "pat");
    for (const user of ["ann", "bob"]) await shop("PUT", `users/${user}`);
    await shop("PUT", "users/boss", { role: "admin" });
    await shop("PUT", "webhooks/good", { url: "https://shop.invalid/" });
    await shop("PUT", "webhooks/bent", { url: "https://shop.invalid/" });
    const bob = await Client.open(other, await shop("POST", "users/bob/token", {}));

    const stolen = await addKey(node, "stolen");
    const thief = backEnd(node, stolen);
    const annsToken = await thief("POST", "users/ann/token", {});
    const ann = await Client.open(other, annsToken);
    await ann.ask("push.register", device("by token"));
    await thief("POST", "commands", { op: "push.register", as: "own", ...device("spy") });
    await thief("PUT", "users/pat", { password_hash });
    await thief("PUT", "users/eve", { role: "admin" });
    await thief("PUT", "webhooks/spy", { url });
    await thief("PUT", "webhooks/bent", { url });
    const eveSession = await Client.open(third, eve);
    await eveSession.ask("user.put", { user: "mal", role: "admin" });
    const boss = await thief("POST", "users/boss/token", {});
    await backEnd(node, boss.token)("PUT", "users/heir", { role: "admin" });
    const logIn = () => node.post("/api/v1/login", { user: "pat", password: "password" });
    const pat = (await logIn()).body;

    await listed(node, "remove", "stolen");
    const made = [
      `webhook bent: "${url}"`,
      `webhook spy: "${url}"`,
      'user ann: claim, tokens, device "by token"',
      "user boss: claim, tokens",
      "user eve: role",
      "user heir: role",
      "user mal: role",
      'user own: device "spy"',
      "user pat: password",
    ];
    assert.deepEqual(await listed(other, "trace", "stolen"), made);
    assert.equal(await statusOf(node, pat.token), 200); // `key trace` is read-only
    assert.deepEqual(await listed(third, "revoke", "stolen"), made);
    assert.deepEqual(await listed(node, "trace", "stolen"), []);

    assert.equal((await ann.end()).code, 4101);
    for (const { token } of [annsToken, boss, pat]) assert.equal(await statusOf(node, token), 401);
    assert.equal((await logIn()).status, 401);
    await until("the open session to lose its role", () =>
      eveSession.ask("user.list").then(
        () => false,
        ({ code }) => code === "forbidden",
      ),
    );
    assert.equal((await call(node, mal.token, "GET", "users")).status, 403);
    assert.deepEqual(
      (await shop("GET", "webhooks")).webhooks.map(({ name }) => name),
      ["good"],
    );

    // Credentials that were not created with the stolen key still work.
    await bob.ask("conv.list");
    assert.equal(await statusOf(node, own.token), 200);
    assert.equal((await shop("GET", "users/boss")).role, "admin");
    await bob.close();
    await eveSession.close();
  });
});

describe("on one node", () => {
  let node;
  before(async () => {
    node = await Node.start();
  });
  after(() => node?.remove());

  test("a new key with the name of a revoked one works", async () => {
    const old = await addKey(node, "root");
    await backEnd(node, old)("PUT", "users/eve", { role: "admin" });
    assert.deepEqual(await listed(node, "revoke", "root"), ["user eve: role"]);
    assert.equal(await statusOf(node, old), 401);
    const renewed = backEnd(node, await addKey(node, "root"));
    assert.equal((await renewed("PUT", "users/eve", { role: "admin" })).role, "admin");
  });

  test("a name that never had a key is an error", async () => {
    await node.register("human");
    for (const [verb, name] of [
      ["trace", "human"],
      ["revoke", "typo"],
    ]) {
      const { code, text } = await adminAt(node, "key", verb, name);
      assert.equal(code, 1);
      assert.match(text, /no API key has ever been named/);
    }
  });

  test("many accounts come in pages", async () => {
    const key = await addKey(node, "busy");
    const client = await Client.open(node, { user: "busy", token: key });
    const users = Array.from({ length: 250 }, (_, i) => `u+${1000 + i}`);
    for (let i = 0; i < users.length; i += 25)
      await Promise.all(
        users.slice(i, i + 25).map(async user => {
          await client.ask("user.put", { user });
          await client.ask("user.token", { user });
        }),
      );
    const page = await backEnd(node, adminToken(node))("GET", "admin/keys/busy/trace");
    assert(page.next && page.accounts.length < 200);
    assert.deepEqual(
      await listed(node, "revoke", "busy"),
      users.map(user => `user ${user}: claim, tokens`),
    );
    assert.equal((await client.end()).code, 4101);
  });

  test("revoking works on a nearly full disk", async () => {
    const key = await addKey(node, "late");
    const thief = backEnd(node, key);
    await thief("PUT", "users/kim", { role: "admin" });
    const { token } = await thief("POST", "users/kim/token", {});
    await thief("PUT", "webhooks/spy", { url });
    await node.stop();
    const { bavail, bsize } = statfsSync(node.data);
    node.args = ["--min-free", `${Math.ceil((1.3 * bavail * bsize) / 2 ** 20)}M`];
    await node.up();
    await until("writes to be refused", async () => /rejected/.test(await (await fetch(`${node.http}/readyz`)).text()));
    assert.deepEqual(await listed(node, "revoke", "late"), [`webhook spy: "${url}"`, "user kim: role, claim, tokens"]);
    for (const lost of [key, token]) assert.equal(await statusOf(node, lost), 401);
  });
});
