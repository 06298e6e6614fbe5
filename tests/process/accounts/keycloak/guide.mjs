// Runs the commands of the Keycloak and SSO guides against a real Keycloak: ./dev check keycloak.
// Each test builds on the tests before it.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { after, before, describe, it } from "node:test";
import { promisify } from "node:util";
import { Client } from "../../lib/client.mjs";
import { Node, binary, password, tempDir } from "../../lib/node.mjs";
import { longMs, until } from "../../lib/wait.mjs";
import { Keycloak } from "./keycloak.mjs";

const directory = tempDir();
const keycloak = new Keycloak();
let node;
let providerUrl; // replaces https://id.example
const movedUrl = () => keycloak.url.replace("127.0.0.1", "localhost");

/// Runs shell commands with the test's URLs. The guide's variable `client` persists between calls.
async function shell(commands) {
  const script = `
    sudo() { "$@" --url ${node.http} --data "${node.data}"; }
    kcadm.sh() { command kcadm.sh "$@" --config kcadm.config; }
    client=$(cat client 2>/dev/null || true)
    ${commands}
    echo "$client" > client`
    .replaceAll("https://chat.example", node.http)
    .replaceAll("https://id.example", providerUrl)
    .replaceAll("https://login.example", movedUrl());
  const PATH = [keycloak.bin, dirname(binary), process.env.PATH].join(":");
  const env = { ...process.env, PATH, KC_CLI_PASSWORD: "admin" };
  await promisify(execFile)("bash", ["-ec", script], { cwd: directory, env, timeout: 5 * longMs });
}

/// Returns the commands of each code block under a guide's heading.
function blocksOf(heading, guide = "keycloak") {
  const text = readFileSync(new URL(`../../../../docs/guides/${guide}.md`, import.meta.url), "utf8");
  const section = text.split(/^#+ /m).find(part => part.startsWith(`${heading}\n`)) ?? assert.fail(heading);
  return [...section.matchAll(/```(sh|console)\n(.*?)```/gs)].map(([, kind, block]) =>
    kind === "sh" ? block : block.match(/(?<=^ *\$ ).*/gm).join("\n"),
  );
}

async function follow(heading, guide) {
  for (const block of blocksOf(heading, guide)) await shell(block);
}

/// Authenticates a WebSocket, and returns "USER ROLE".
async function identify(token) {
  const client = await Client.connect(node);
  const { user, role = "member" } = await client.ask("hello", { token }).finally(() => client.terminate());
  return `${user} ${role}`;
}

/// Returns "USER ROLE", or the reason for the rejection.
async function logInWithSso(username) {
  const { token, detail } = await keycloak.signOn(node, username);
  return token ? identify(token) : detail;
}

async function restStatus(token) {
  const response = await fetch(`${node.http}/api/v1/sync`, { headers: { authorization: `Bearer ${token}` } });
  await response.arrayBuffer();
  return response.status;
}

const realm = {
  realm: "acme",
  enabled: true,
  accessTokenLifespan: 1800, // so that expiry cannot be mistaken for a removed key
  groups: [{ name: "chat" }, { name: "chat-admin" }],
  clients: ["shop", "lunch-app"].map(clientId => ({ clientId, publicClient: true, directAccessGrantsEnabled: true })),
  users: Object.entries({ ann: [], ben: ["chat", "chat-admin"], boss: ["chat"], cleo: ["chat"], eve: [] }).map(
    ([username, groups]) => ({
      username,
      groups,
      enabled: true,
      firstName: username,
      lastName: "Acme",
      email: `${username}@acme.example`,
      realmRoles: ["default-roles-acme"],
      credentials: [{ type: "password", value: password }],
    }),
  ),
};

describe("the guides, with a real Keycloak", () => {
  let conv; // written before the move to SSO

  async function assertKeepsHistory(user) {
    const client = await Client.open(node, { user, token: (await keycloak.signOn(node, user)).token });
    assert.match(JSON.stringify(await client.ask("msg.history", { conv })), /before SSO/);
    await client.close();
  }

  before(async () => {
    await keycloak.start(directory);
    providerUrl = keycloak.url;
    await keycloak.admin("POST", "realms", realm);
    node = await Node.start({ args: ["--logins-per-minute", "1000"] });
    const boss = await Client.open(node, (await node.accounts("boss", "cleo"))[0]);
    ({ conv } = await boss.ask("conv.create", { kind: "group", members: ["cleo"], title: "Team" }));
    await boss.send(conv, "before SSO");
    await boss.close();
    await follow("Use Keycloak");
    await follow("Create the client and roles");
    await shell("kcadm.sh add-roles -r acme --gname chat --rolename chat");
  });

  after(async () => {
    await keycloak.stop();
    await node?.remove();
    rmSync(directory, { recursive: true, force: true });
  });

  const enableSsoWith = rule =>
    shell(blocksOf("Enable SSO")[0].replace("group=chat,group_claim=realm_access.roles,", rule));

  it("gives the realm's users no account until the operator has named them", async () => {
    await enableSsoWith("");
    assert.match(await logInWithSso("eve"), /no account here yet/);
  });

  it("logs the absent claim if the role mapper is missing", async () => {
    await enableSsoWith("invite=false,");
    assert.equal(await logInWithSso("ann"), "ann member");
    await node.prints(/oidc_claim_missing.* ann .*did not send the claim `realm_access.roles`/);
  });

  it("admits users and admins by role", async () => {
    await follow("Add the roles to the ID token");
    await follow("Enable SSO");
    assert.equal(await logInWithSso("ann"), "ann admin");
    assert.equal(await logInWithSso("ben"), "ben member");
    assert.match(await logInWithSso("eve"), /does not contain the group/);
  });

  it("admits users and admins by group", async () => {
    await follow("Use groups instead of roles");
    assert.equal(await logInWithSso("ben"), "ben admin");
    assert.match(await logInWithSso("eve"), /did not send the claim `groups`/);
    await follow("Enable SSO");
    assert.equal(await logInWithSso("ben"), "ben member");
  });

  it("opens the SSO account with the app's token, and rejects other clients and users", async () => {
    const withoutAudience = await keycloak.accessToken("ben");
    await follow("Accept your app's tokens");
    assert.equal(await identify(await keycloak.accessToken("ben")), "ben member");
    assert.equal(await restStatus(withoutAudience), 401);
    assert.equal(await restStatus(await keycloak.accessToken("eve")), 401);
  });

  it("rejects another app's token if `audience` is missing, and names the setting", async () => {
    const setIssuer = blocksOf("Accept your app's tokens").at(-1);
    await shell(setIssuer.replace("audience=caucus-api,", ""));
    assert.equal(await restStatus(await keycloak.accessToken("ann", { client: "lunch-app" })), 401);
    await assert.rejects(shell("sudo caucus admin status"), { stdout: /has no audience=/ });
    await shell(setIssuer);
    await shell("sudo caucus admin status");
    assert.equal(await identify(await keycloak.accessToken("ann")), "ann admin");
  });

  it("keeps the login time of Keycloak's session, until max_age forces a new login", async () => {
    const loginTime = ({ token }) => JSON.parse(Buffer.from(token.split(".")[1], "base64url")).auth_time;
    const cookies = new Map();
    const first = loginTime(await keycloak.signOn(node, "ann", { cookies }));
    await until("a later second", () => Date.now() / 1000 > first + 1);
    const silent = await keycloak.signOn(node, "ann", { cookies });
    assert.deepEqual([silent.sawForm, loginTime(silent)], [false, first]);
    const forced = await keycloak.signOn(node, "ann", { cookies, reauthenticate: true });
    assert(forced.sawForm);
    assert(loginTime(forced) > first);
  });

  it("accepts the first token after a key rotation, and rejects a removed key", async () => {
    const old = await keycloak.accessToken("ben");
    await follow("Rotate the signing key");
    const fresh = await keycloak.accessToken("ben");
    assert.notEqual(fresh.split(".")[0], old.split(".")[0], "the header has a new `kid`");
    assert.deepEqual(await Promise.all([identify(fresh), restStatus(fresh)]), ["ben member", 200]);
    assert.equal(await logInWithSso("ann"), "ann admin");
    assert.equal(await restStatus(old), 200);
    await follow("Remove the old key");
    await until("the old key to stop working", async () => (await restStatus(old)) === 401, {
      ms: 2 * longMs,
      pause: 1000,
    });
    assert.equal(await restStatus(fresh), 200);
  });

  it("links a password account from Keycloak's user list", async () => {
    const [exportUsers, link] = blocksOf("Move from passwords to SSO", "single_sign_on");
    await shell(exportUsers);
    const file = join(directory, "users.csv");
    writeFileSync(file, readFileSync(file, "utf8").match(/.*cleo.*\n/)[0]); // the operator's review
    await shell(link);
    await assertKeepsHistory("cleo");
    assert.equal((await node.post("/api/v1/login", { user: "cleo", password })).status, 401);
  });

  it("fixes a duplicate account", async () => {
    assert.equal(await logInWithSso("boss"), "boss2 member");
    await follow("Fix a duplicate or a wrong link", "single_sign_on");
    await assertKeepsHistory("boss");
    assert.equal(await identify(await keycloak.accessToken("boss")), "boss member");
  });

  it("keeps the accounts when Keycloak moves to another host name", async () => {
    await keycloak.admin("PUT", "realms/acme", { attributes: { frontendUrl: movedUrl() } });
    assert.equal(await restStatus(await keycloak.accessToken("ben")), 401);
    await follow("Change the issuer URL", "single_sign_on");
    providerUrl = movedUrl();
    await follow("Enable SSO");
    await shell(blocksOf("Accept your app's tokens").at(-1));
    assert.equal(await identify(await keycloak.accessToken("ben")), "ben member");
    assert.equal(await logInWithSso("ann"), "ann admin");
    await assertKeepsHistory("boss");
  });

  it("accepts tokens while Keycloak is down, and returns a retryable error after a restart", async () => {
    const token = await keycloak.accessToken("ben");
    await keycloak.stop();
    assert.equal(await restStatus(token), 200);
    await node.stop();
    await node.up();
    assert.equal(await restStatus(token), 503);
    await node.prints(/jwks_unavailable/);
  });
});
