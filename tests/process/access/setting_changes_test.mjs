// Tests which sessions and connections a change of the settings ends, and that none comes back.
import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { describe, test } from "node:test";
import { logInWithSso, startProvider } from "../accounts/provider.mjs";
import { call } from "../lib/back_end.mjs";
import { adminAt } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Node, tempDir } from "../lib/node.mjs";
import { Receiver } from "../lib/receiver.mjs";
import { claims, sign } from "../lib/token.mjs";
import { laterTimestamp, until } from "../lib/wait.mjs";
import { day, hour, jwtSecret, Scene } from "./scene.mjs";

const provider = await startProvider();
const otherProvider = await startProvider();

const set = (scene, name, value) => scene.operate("PUT", `settings/${name}`, { value });
const statusOf = async (node, { token }, path = "sync") => (await call(node, token, "GET", path)).status;

/// Whether the token works. The user's shard and the accounts actor each check it, and must agree.
async function works(node, account) {
  const statuses = await Promise.all(["sync", "logins"].map(path => statusOf(node, account, path)));
  assert(["200,200", "401,401"].includes(String(statuses)), String(statuses));
  return statuses[0] === 200;
}

function logIn(node, sub = "ann") {
  const profile = { groups: ["chat", "staff"], email: `${sub}@a.example`, email_verified: true };
  return logInWithSso(node, { sub, preferred_username: sub, ...profile });
}

/// Starts a scene in which no option overrides the setting `oidc`.
async function startUnpinned(t) {
  const scene = await Scene.start(t);
  scene.node.args = ["--push-private"];
  await scene.node.stop();
  await scene.node.up();
  return scene;
}

describe("a change of settings", { concurrency: 3 }, () => {
  test("of oidc ends SSO sessions exactly if it could exclude or demote a user", async t => {
    const scene = await startUnpinned(t);
    const [bob] = await scene.node.accounts("bob");
    const before = `${provider},group=chat,domain=a.example`;
    for (const [after, stays] of [
      [`${before},label=Acme`, true],
      [`${provider},group=chat`, true],
      [`${before} b.example`, true],
      [`${provider},group=staff,domain=a.example`, false],
      [`${provider},group=chat,domain=b.example`, false],
      [`${before},admin=staff`, false],
      [before.replace("client_id=chat", "client_id=other"), false],
      [before.replace(provider, otherProvider), false],
      ["none", false],
    ]) {
      await set(scene, "oidc", before);
      const ann = await logIn(scene.node);
      const client = await Client.open(scene.node, ann);
      await laterTimestamp();
      await set(scene, "oidc", after);
      assert.equal(await works(scene.node, ann), stays, after);
      if (stays) await client.ask("conv.list").then(() => client.close());
      else assert.equal((await client.end()).code, 4101);
      if (stays) continue;
      await set(scene, "oidc", before);
      assert.equal(await works(scene.node, ann), false, `undoing ${after}`);
    }
    assert(await works(scene.node, bob), "a password session is not affected");
    const { logins } = await scene.request(await logIn(scene.node), "GET", "logins");
    assert.equal(logins.length, 1, "ended sessions are not listed");
  });

  test("of oidc stops the pushes of an ended session", async t => {
    const scene = await startUnpinned(t);
    const phone = await Receiver.start();
    scene.defer(() => phone.stop());
    await set(scene, "oidc", `${provider},group=chat`);
    const ann = await logIn(scene.node);
    await scene.command(ann, "push.register", phone.browser());
    await scene.createGroup(ann);
    await laterTimestamp();
    await set(scene, "oidc", "none");
    await scene.publish();
    assert.equal((await phone.hears("a push", () => true, "web")).type, "login_required");
  });

  test("of the option --oidc ends SSO sessions at the restart, and only once", async t => {
    const node = await Node.start({ args: ["--oidc", `${provider},group=chat`] });
    t.after(() => node.remove());
    const restart = () => node.stop().then(() => node.up());
    const old = await logIn(node);
    node.args = ["--oidc", `${provider},group=staff`];
    await restart();
    assert.equal(await works(node, old), false);
    const fresh = await until("SSO to work", async () => {
      const session = await logIn(node);
      return session.token && session;
    });
    await restart();
    assert.deepEqual([await works(node, old), await works(node, fresh)], [false, true]);
  });

  test("of jwt-issuer closes the connections of that issuer, if its key or rules differ", async t => {
    const dir = tempDir();
    const node = await Node.start();
    t.after(() => node.remove().then(() => rmSync(dir, { recursive: true })));
    writeFileSync(`${dir}/old`, jwtSecret, { mode: 0o600 });
    writeFileSync(`${dir}/new`, `${jwtSecret}, replaced`, { mode: 0o600 });
    const issuer = (name, key = "old") => `issuer=${name},audience=chat,secret=${dir}/${key}`;
    const configure = async (...issuers) =>
      assert.equal((await adminAt(node, "settings", "jwt-issuer", issuer("blog"), ...issuers)).code, 0);
    const connect = (iss, user) =>
      Client.open(node, { user, token: sign({ ...claims(user, 3600), iss, aud: "chat" }, jwtSecret) });
    await configure();
    const bystander = await connect("blog", "bob");
    for (const after of [[], [issuer("shop", "new")], [`${issuer("shop")},group=chat`]]) {
      await configure(issuer("shop"));
      const client = await connect("shop", "ann");
      await configure(...after);
      await client.end();
      await assert.rejects(connect("shop", "ann"), /bad_token/);
    }
    await bystander.ask("conv.list");
    await bystander.close();
  });

  test("that raises session-max-age revives no session", async t => {
    const scene = await Scene.start(t);
    const [idle] = await scene.node.accounts("ann");
    scene.advanceTo(scene.now() + 2 * hour);
    const recent = await scene.node.login("ann");
    await set(scene, "session-max-age", "1h");
    assert.equal(await works(scene.node, idle), false);
    await set(scene, "session-max-age", "off");
    scene.advanceTo(scene.now() + 2 * hour);
    assert.deepEqual([await works(scene.node, idle), await works(scene.node, recent)], [false, true]);
    assert.equal((await scene.request(recent, "GET", "logins")).logins.length, 1);
  });

  test("that shortens session-lifetime lets a rotation log nobody out", async t => {
    const scene = await Scene.start(t);
    const [ann] = await scene.node.accounts("ann");
    await set(scene, "session-lifetime", "1h");
    await scene.operate("POST", "token-key/rotate");
    scene.advanceTo(scene.now() + 29 * day);
    assert(await works(scene.node, ann));
  });
});
