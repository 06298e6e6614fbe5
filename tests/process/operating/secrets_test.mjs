// Follows docs/guides/secrets.md on three nodes, while two users talk.
import assert from "node:assert/strict";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { addKey, call } from "../lib/back_end.mjs";
import { adminAt } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { tempDir } from "../lib/node.mjs";
import { Receiver } from "../lib/receiver.mjs";
import { adminToken, keyOf, mint } from "../lib/token.mjs";
import { addressOf, download, upload } from "../lib/uploads.mjs";
import { until } from "../lib/wait.mjs";
import { WebhookReceiver, askWebhooks } from "../lib/webhook.mjs";

const guide = readFileSync(new URL("../../../docs/guides/secrets.md", import.meta.url), "utf8");
const cluster = new Cluster();
const directory = tempDir();
let first, second, third, logins, ann, bob, conv, file, address, key, crm, phone;

/// Runs a command of the guide, and returns what it prints.
async function follow(line) {
  assert(guide.includes(`\nsudo caucus admin ${line}\n`), line);
  const { code, text } = await adminAt(second, ...line.split(" "));
  assert.equal(code, 0, text);
  return text;
}

/// Sends messages as Ann while `act` runs, and one more afterwards. Bob and the webhook must
/// receive all of them.
async function whileTalking(act) {
  let hasEnded = false;
  const talk = async () => {
    for (let isLast = false; !isLast; ) {
      isLast = hasEnded;
      const { seq } = await ann.send(conv, "Hello");
      await bob.when("the message", () => bob.messages(conv).some(message => message.seq === seq));
      await until("the webhook", () => crm.events.some(event => event.seq === seq));
    }
  };
  const [result] = await Promise.all([
    act().finally(() => {
      hasEnded = true;
    }),
    talk(),
  ]);
  assert.deepEqual(crm.faults, []);
  return result;
}

const statusOf = async (node, token) => (await call(node, token, "GET", "webhooks")).status;

async function connect() {
  ann = await Client.open(first, logins[0]);
  bob = await Client.open(second, logins[1]);
}

before(async () => {
  [crm, phone] = await Promise.all([WebhookReceiver.start(), Receiver.start()]);
  writeFileSync(join(directory, "issuer"), "s".repeat(32), { mode: 0o600 });
  const args = [
    "--push-private",
    "--registration",
    "open",
    "--jwt-issuer",
    `issuer=shop,secret=${join(directory, "issuer")}`,
  ];
  for (let i = 0; i < 3; ++i) await cluster.launch({ begins: i === 0, args });
  await cluster.ready();
  await cluster.leadersPlaced();
  [first, second, third] = cluster.nodes;
  logins = await first.accounts("ann", "bob", "cat");
  key = await addKey(first, "billing");
  crm.secret = (await askWebhooks(first, key, "PUT", "/crm", { url: crm.url })).body.webhooks[0].secret;
  await connect();
  ({ conv } = await ann.ask("conv.create", { kind: "group", members: ["bob"] }));
  file = await upload(first, logins[0].token, "Soup", { conv, filename: "menu.txt" });
  address = await addressOf(first, logins[0].token, file);
  // The devices of an API key survive every rotation of the signing key.
  const billing = await Client.open(first, { user: "billing", token: key });
  for (const device of [phone.webhook(), phone.browser()]) await billing.ask("push.register", { as: "cat", ...device });
  await billing.close();
});
after(async () => {
  await Promise.all([cluster.remove(), crm.stop(), phone.stop()]);
  rmSync(directory, { recursive: true });
});

test("both API keys of a service work until the old one is retired", () =>
  whileTalking(async () => {
    const old = await Client.open(first, { user: "billing", token: key });
    const [token] = (await follow("key rotate billing")).split("\n");
    await until("the key to arrive", async () => (await statusOf(second, token)) === 200);
    const renewed = await Client.open(second, { user: "billing", token });
    assert.equal(await statusOf(second, key), 200);
    await old.ask("conv.list");
    await askWebhooks(second, token, "PUT", "/crm", { url: crm.url });
    for (const device of [phone.webhook(), phone.browser()])
      await renewed.ask("push.register", { as: "cat", ...device });
    await follow("key retire billing");
    await old.end();
    assert.equal(await statusOf(first, key), 401);
    await renewed.ask("conv.list");
  }));

test("a webhook's receiver can use either secret until the old one is retired", async () => {
  [crm.secret] = (await whileTalking(() => follow("webhook rotate crm"))).split("\n");
  assert.equal(crm.signatures.length, 2);
  await whileTalking(() => follow("webhook retire crm"));
  assert.equal(crm.signatures.length, 1);
});

test("a planned signing key rotation logs nobody out", async () => {
  const old = keyOf(first);
  const vapid = await call(first, "", "GET", "push/key");
  await whileTalking(() => follow("token-key rotate"));
  assert.deepEqual(await call(first, "", "GET", "push/key"), vapid);
  for (const node of cluster.nodes) assert.notDeepEqual(keyOf(node), old);
  await Client.open(third, logins[0]);
  await Client.open(third, await first.login("ann"));
  assert.equal((await fetch(address)).status, 200);
});

test("after a leak the old keys are retired, also on a node that was down, and all else works", async () => {
  const vapid = (await call(first, "", "GET", "push/key")).body.key;
  const forged = { operator: adminToken(first), user: mint(first, "ann") };
  const thief = await Client.open(first, forged.user);
  await third.stop();
  assert.match(await follow("token-key rotate --now"), /node \d has not stored the new key/);
  await Promise.all([thief.end(), ann.end(), bob.end()]);
  await third.up();
  for (const node of cluster.nodes) {
    assert.equal(await statusOf(node, forged.operator), 401);
    await assert.rejects(Client.open(node, forged.user), /bad_token/);
  }
  assert(!(await fetch(address)).ok);
  await until("the key on its disk", () => keyOf(third).equals(keyOf(first)));
  assert.doesNotMatch(third.said, /option_ignored|setting_unusable/);

  logins = [await third.login("ann"), await third.login("bob")];
  await connect();
  assert.equal(String(await download(third, logins[0].token, file)), "Soup");
  await whileTalking(async () => {
    const direct = await ann.ask("conv.create", { kind: "direct", members: ["cat"] });
    await ann.send(direct.conv, "Lunch?");
    for (const device of ["hook", "web"]) await phone.hears("a push", () => true, device);
  });
  assert.notEqual(phone.vapid, vapid, "the Web Push key derives from the leaked key");
  for (const node of cluster.nodes) assert.equal((await call(node, "", "GET", "push/key")).body.key, phone.vapid);
});
