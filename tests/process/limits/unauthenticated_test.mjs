// Tests the node's defences against unauthenticated and unauthorised clients.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Client } from "../lib/client.mjs";
import { readText } from "../lib/contract/contract_files.mjs";
import { Node, password } from "../lib/node.mjs";
import { upload } from "../lib/uploads.mjs";
import { until } from "../lib/wait.mjs";
import { Visitor, visitorArgs } from "./visitor.mjs";

let node, ann;

before(async () => {
  const [, proxy] = /CAUCUS_TRUSTED_PROXY: .*:-(.*)}/.exec(readText("deploy/packaging/image/compose.yaml"));
  node = await Node.start({
    args: [
      ...visitorArgs,
      "--trusted-proxy",
      proxy,
      "--deny",
      "upload",
      "--connections-per-address",
      "3",
      "--connects-per-second",
      "1",
      "--client-url",
      "https://chat.example",
    ],
  });
  [ann] = await node.accounts("ann");
});
after(() => node?.remove());

function visit(t, address) {
  const who = new Visitor(node, address);
  t.after(() => who.leave());
  return who;
}

test("behind the proxy of compose.yaml, stalled logins count against the LAN client that sent them", async t => {
  const stall = address => visit(t, address).stall("POST", "/api/v1/login", 100);
  const held = await Promise.all([1, 2, 3, 4, 5].map(() => stall("192.168.1.7")));
  assert.equal(held.filter(Boolean).length, 3);
  assert(await stall("192.168.1.8"));
});

test("a request that is not charged to a user is charged to its IP address", async t => {
  const status = async (who, path, token) =>
    (await who.ask("GET", path, undefined, { authorization: `Bearer ${token}` })).status;
  for (const [i, path] of ["/", "/new/route", "/api/v1/sync", "/api/v1/files/guess"].entries()) {
    const who = visit(t, `192.0.2.${i}`);
    for (let sent = 0; (await status(who, path, "forged")) !== 429; ++sent) assert(sent < 500, path);
  }
  const member = visit(t, "192.0.2.9");
  for (let i = 0; i < 50; ++i) assert.equal(await status(member, "/api/v1/sync", ann.token), 200);
});

test("wrong passwords from one IPv6 /56 are throttled, and logged for fail2ban", async t => {
  const logIn = (address, typed) => visit(t, address).ask("POST", "/api/v1/login", { user: "ann", password: typed });
  const responses = [await logIn("198.51.100.7", "wrong")];
  for (let i = 1; i <= 20; ++i) responses.push(await logIn(`2001:db8:0:${i}::1`, "wrong"));
  assert(responses.some(({ text }) => text.includes("Too many incorrect passwords")));
  assert.equal((await logIn("2001:db8:1::1", password)).status, 200);
  const tried = responses.filter(({ status }) => status === 401).length;
  assert.deepEqual(await node.counters("wrong_passwords"), [tried]);
  const [, filter] = /^failregex = (.*)$/m.exec(readText("docs/guides/accounts.md"));
  const banned = () => [...node.said.matchAll(new RegExp(filter.replace("<SUBNET>", "(\\S+)"), "gm"))];
  await until("a line for each", () => banned().length === tried);
  assert.deepEqual(
    banned()
      .slice(0, 2)
      .map(([, address]) => address),
    ["198.51.100.7", "2001:db8:0:1::/64"],
  );
});

test("an upload without a conversation is limited to avatar sizes and types", async () => {
  const client = await Client.open(node, ann);
  assert.equal(await client.rejection("file.begin", { size: 20e6, type: "image/png" }), "too_large");
  await assert.rejects(upload(node, ann.token, "x", { filetype: "application/zip" }), { status: 400 });
  await client.ask("profile.set", { avatar: await upload(node, ann.token, "x", { filetype: "image/png" }) });
});

test("a node with an https URL sends HSTS", async () => {
  const { headers } = await fetch(node.http, { method: "HEAD" });
  assert.equal(headers.get("strict-transport-security"), "max-age=31536000");
});
