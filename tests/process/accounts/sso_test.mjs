// Tests which identities SSO admits, and which account each identity is mapped to.
import assert from "node:assert/strict";
import { test } from "node:test";
import { addKey, call } from "../lib/back_end.mjs";
import { adminAt, caucus } from "../lib/caucus.mjs";
import { Client } from "../lib/client.mjs";
import { Node, password } from "../lib/node.mjs";
import { removalEnds } from "../lib/removals.mjs";
import { until } from "../lib/wait.mjs";
import { logInWithSso, startProvider } from "./provider.mjs";

const provider = await startProvider("");
const email = "ida.berg@acme.example";
const google = { sub: "ida", name: "Ida Berg", email, email_verified: true, hd: "acme.example" };
const entra = { sub: "ida", name: "Ida Berg", email, preferred_username: "Ida.Berg@acme.example" };

async function start(t, options, ...imported) {
  const node = await Node.start({ args: ["--oidc", provider + (options && `,${options}`)] });
  t.after(() => node.remove());
  const shop = await Client.open(node, { user: "shop", token: await addKey(node, "shop") });
  for (const user of imported) await shop.ask("user.put", { user, origin: "slack:1" });
  /// Attempts an SSO login. `wanted` is the expected user id, or a pattern for the rejection reason.
  async function expect(wanted, claims, fields) {
    const response = await logInWithSso(node, claims, fields);
    if (typeof wanted === "string") assert.equal(response.user, wanted, response.detail);
    else assert.match(response.detail ?? `got in as ${response.user}`, wanted);
    return response;
  }
  return { node, shop, expect };
}

for (const [imported, options, claims, wanted] of [
  [email, "trust_user=true,user=email", entra, /email_verified.*trust_email=true/],
  [email, "trust_user=true,user=email,trust_email=true", entra, email],
  [email, "trust_user=true", entra, /preferred_username.*trust_email=true/],
  [email, "trust_user=true,trust_email=true", entra, email],
  ["Ida.Berg@ACME.example", "trust_user=true,user=email", google, "Ida.Berg@ACME.example"],
  ["ida.berg", "trust_user=true", google, /not send the claim `preferred_username`/],
  ["ida.berg", "trust_user=true,user=email", google, /similar to ida.berg exists/],
  ["ida.berg", "trust_user=true,user=email,domain=acme.example,strip_domain=true", google, "ida.berg"],
  ["ida_berg", "trust_user=true,user=email", google, /similar to ida.berg exists/],
  ["idaberg", "trust_user=false", google, /similar to ida.berg exists/],
  [email, "trust_user=false", google, /similar to ida.berg exists/],
])
  test(`imported as ${imported}, with ${options}: ${wanted}`, async t => {
    const { shop, expect } = await start(t, options, imported);
    await expect(wanted, claims);
    const { users } = await shop.ask("user.list");
    assert.deepEqual(
      users.map(({ user }) => user),
      [imported, "shop"],
    );
  });

test("the domain and the group are checked at every login", async t => {
  const { node, expect } = await start(t, "domain=acme.example,domain_claim=hd,group=staff");
  const petr = { ...google, name: "Пётр Иванов", email: "petr@acme.example", groups: ["staff"] };
  await expect("petr", petr);
  await expect(/`hd`/, { ...petr, hd: undefined });
  await expect(/domain/, { ...petr, hd: "notacme.example" });
  await expect(/does not contain the group/, { ...petr, groups: ["guests"] });
  await until("a reason in the log", () => /msg=oidc_refused.*claim/.test(node.said));
});

test("with invite=true, each new account consumes one use of an invite link", async t => {
  const { node, shop, expect } = await start(t, "invite=true");
  const ann = sub => ({ sub, name: "Ann" });
  await expect(/invite link/, ann("1"));
  await expect(/does not exist/, ann("1"), { invite: "a".repeat(20) });
  const { code: invite } = await shop.ask("invite.create", { max_uses: 2 });
  assert.equal((await node.post("/api/v1/register", { user: "eve", password, invite })).status, 403);
  const first = await Client.open(node, await expect("ann", ann("1"), { invite }));
  await expect("ann2", ann("2"), { invite });
  await expect(/used/, ann("3"), { invite });
  await expect("ann", ann("1"));
  const { conv } = await first.ask("conv.create", { kind: "group", title: "Tea", members: [] });
  const { code } = await first.ask("invite.create", { conv });
  await expect(/already have an account/, ann("3"), { invite: code });
});

test("an activation link opens an account that no claim matches, also after a removal", async t => {
  const { node, shop, expect } = await start(t, "trust_user=true", "iberg");
  const invite = async user => ({
    activation: (await caucus("admin", "invite", user, "--data", node.data)).text.trim(),
  });
  await expect(/not valid/, google, { activation: "a.b.c" });
  const used = await invite("iberg");
  await expect("iberg", google, used);
  await expect(/different login method/, { sub: "eve" }, used);
  await shop.ask("user.remove", { user: "iberg", messages: "keep" });
  await expect(/deleted.*with a new username/, google, used);
  await expect("ida", google, await invite("ida"));
  await expect("ida", google);
});

test("users who delete their account get no new one", async t => {
  const { node, shop, expect } = await start(t, "trust_user=true,user=email,invite=false");
  const ida = await Client.open(node, await expect(email, google));
  await ida.ask("account.remove", { messages: "keep" });
  await removalEnds(shop, email);
  await expect(/was deleted.*with a new username/, { ...google, email: "other@acme.example" });
});

test("revoking an API key locks out users who signed on with its link", async t => {
  const { node, shop, expect } = await start(t, "invite=true");
  const eve = { sub: "1", name: "Eve" };
  const { token } = await expect("eve", eve, { invite: (await shop.ask("invite.create")).code });
  assert.match((await adminAt(node, "key", "revoke", "shop")).text, /eve/);
  await expect(/disabled/, eve);
  await until("the token ends", async () => (await call(node, token, "GET", "sync")).status !== 200);
});

test("the search for an imported account reads more than one page", async t => {
  const { shop, expect } = await start(t, "trust_user=true", "zoe");
  await Promise.all(Array.from({ length: 101 }, (_, i) => shop.ask("user.put", { user: `a${i}`, name: "Zoe" })));
  await expect("zoe", { sub: "1", preferred_username: "Zoe" });
});

test("an absent admin claim and a group overage are logged", async t => {
  const { node, expect } = await start(t, "admin=admins,admin_claim=roles,group=chat");
  await expect("ida.berg", { ...entra, groups: ["chat"], _claim_names: { roles: "src1" } });
  await expect("ida.berg", { ...entra, groups: ["chat"] });
  await expect(/group overage/, { ...entra, hasgroups: true });
  await node.prints(/oidc_group_overage.*ida.berg.*_claim_names.*`roles`/);
  await node.prints(/oidc_claim_missing.*ida.berg.*`roles`/);
  await node.prints(/oidc_refused.*hasgroups.*`groups`/);
});
