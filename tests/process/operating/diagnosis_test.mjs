// `caucus admin status`, `upgrade check` and `explain`, while nodes come and go.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { after, before, test } from "node:test";
import { addKey, call } from "../lib/back_end.mjs";
import { adminAt, caucus } from "../lib/caucus.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { Receiver } from "../lib/receiver.mjs";
import { shardOf } from "../lib/shards.mjs";
import { adminToken, mint } from "../lib/token.mjs";
import { parallel, until } from "../lib/wait.mjs";

const conv = "a:tea";
const members = ["ann", "blocker", "phone|+1", "quiet", "reader", "refused", "waiting"];
let cluster, node, receiver, key, seq;

const get = (path, token = adminToken(node)) => call(node, token, "GET", `admin/${path}`);

async function command(user, op, fields) {
  const { body } = await call(node, user ? mint(node, user).token : key, "POST", "commands", { op, ...fields });
  assert(body.ok, JSON.stringify(body));
  return body.ok;
}

/// Repeats `caucus admin` until it exits with `code` and its output matches `pattern`. Returns the output.
async function untilSays(args, code, pattern) {
  let run;
  await until(
    () => `${code} and ${pattern}: ${JSON.stringify(run)}`,
    async () => {
      run = await adminAt(node, ...args);
      return run.code === code && pattern.test(run.text);
    },
    { pause: 500 },
  );
  return run.text;
}

before(async () => {
  cluster = await Cluster.start(3, { args: ["--push-private"] });
  [node] = cluster.nodes;
  receiver = await Receiver.start();
  receiver.respond = path => (path === "/refused" ? 403 : 503);
  key = await addKey(node, "crm");
  for (const user of [...members, "late"]) await command(null, "user.put", { user });
  await command(null, "conv.put", { conv, members });
  // Give each user a different push host, because one host that fails for two users would cause a
  // status warning.
  for (const [user, host] of [
    ["refused", "localhost"],
    ["waiting", "127.0.0.1"],
  ]) {
    const device = receiver.webhook(user);
    await command(user, "push.register", { ...device, url: device.url.replace("127.0.0.1", host) });
  }
  await command("blocker", "block.add", { user: "ann" });
  await command("quiet", "conv.notify", { conv, level: "nothing" });
  ({ seq } = await command("ann", "msg.send", { conv, cid: "c", body: { text: "confidential" } }));
  await command("phone|+1", "mark.delivered", { conv, seq });
  await command("reader", "mark.read", { conv, seq });
  await command(null, "conv.put", { conv, members: ["late"] });
  await command(null, "conv.mute", { conv, user: "quiet", until: Date.now() + 3600000 });
});
after(async () => {
  await cluster?.remove();
  await receiver?.stop();
});

test("explain shows a message's delivery state for each member, without its text", async () => {
  const text = await untilSays(
    ["explain", conv, seq],
    0,
    /^late +no +no .*joined later[^]*^refused +no +no +message +given up .*"403"\nwaiting +no +no +message +waits /m,
  );
  assert.match(text, RegExp(`stored, from ann at .*\nin shard ${shardOf(conv)}: .*node \\d leads`));
  assert.match(text, /^blocker +no +no +none +no device +offline; has blocked the author$/m);
  assert.match(text, /^phone\|\+1 +yes +no /m);
  assert.match(text, /^quiet +no +no .*timed out by an admin.*has muted the conversation$/m);
  assert.match(text, /^reader +yes +yes /m);
  const { body } = await get(`deliveries/${conv}/${seq}`);
  assert.equal(body.replicas.length, 3);
  assert.doesNotMatch(text + JSON.stringify(body), /confidential/);
});

test("explain shows one member, and says what does not exist", async () => {
  await untilSays(["explain", conv, seq, "--user", "phone|+1"], 0, /NOTES\nphone.*\n$/);
  await untilSays(["explain", encodeURIComponent(conv), seq, "--user", "zoe"], 0, /zoe is not a member/);
  const sent = await command("ann", "msg.send", { conv, cid: "d", body: {} });
  await command(null, "msg.delete", { conv, seq: sent.seq });
  assert.equal((await get(`deliveries/${conv}/${sent.seq}`)).body.state, "deleted");
  assert.equal((await get(`deliveries/${conv}/${sent.seq + 1}`)).body.state, "no_message");
  assert.equal((await get(`deliveries/${conv}/99`)).body.code, "message_not_found");
  assert.equal((await get("deliveries/a:none/1")).body.code, "conv_not_found");
});

test("explain takes the names of a direct conversation in either order", async () => {
  await command(null, "user.put", { user: "cy", restricted: false });
  const direct = await command("cy", "conv.create", { kind: "direct", members: ["phone|+1"] });
  const sent = await command("cy", "msg.send", { conv: direct.conv, cid: "c", body: {} });
  await untilSays(["explain", "d:phone|+1:cy", sent.seq], 0, /stored, from cy/);
});

test("explain lists more members than a page has", async () => {
  const crowd = Array.from({ length: 101 }, (_, i) => `u${100 + i}`);
  await parallel(crowd, 8, user => command(null, "user.put", { user }));
  await command(null, "conv.put", { conv: "a:crowd", members: crowd });
  const sent = await command("u100", "msg.send", { conv: "a:crowd", cid: "c", body: {} });
  const { text } = await adminAt(node, "explain", "a:crowd", sent.seq, "--json");
  assert.deepEqual(
    JSON.parse(text).members.map(({ user }) => user),
    crowd,
  );
});

test("only operators may explain, and the audit log has it", async () => {
  for (const token of [key, await addKey(node, "moderator", "admin"), mint(node, "ann").token])
    assert.equal((await get(`deliveries/${conv}/${seq}`, token)).status, 403);
  await until("the audit line", () => node.said.includes(`op=msg.explain conv=${conv} seq=${seq}`));
});

test("the next node may be stopped only when the last one is back", async () => {
  await untilSays(["status"], 0, /^OK: survives the failure of 1 node\n/);
  await until(
    "the same in the metrics",
    async () => /^caucus_health 0$[^]*^caucus_survivable_node_failures 1$/m.test(await node.metrics()),
    { pause: 500 },
  );
  await untilSays(["upgrade", "check"], 0, /^yes: the next node may be stopped now/);
  assert.equal((await get("upgrade/check?node=9")).body.code, "node_not_found");
  const [, other, stopped] = cluster.nodes;
  const { number } = stopped;
  await stopped.stop();
  assert.equal((await get("upgrade/check")).body.may_stop, false);
  await untilSays(["upgrade", "check", other.number], 1, RegExp(`^no: node ${number} is down\n`));
  await untilSays(["upgrade", "check", number], 0, /^yes/);
  await untilSays(
    ["status"],
    1,
    RegExp(
      `^WARNING: node ${number} \\(127.0.0.1:\\d+\\) is down\n  only two replicas [^]*has no fault tolerance\nto do: start node ${number}`,
    ),
  );
  assert.match(await node.readiness(), /^ready/);
  await untilSays(["explain", conv, seq], 0, RegExp(`node ${number} is down[^]*given up`));
  const [check] = await Promise.all([adminAt(stopped, "upgrade", "check", "--wait", 100), stopped.up()]);
  assert.equal(check.code, 0, check.text);
  await until("the node to have caught up", async () => (await stopped.readiness()) === "ready");
});

/// Runs `caucus admin status` against a server with this handler.
async function askStatusOf(handler) {
  const server = createServer(handler);
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${server.address().port}`;
  return caucus("admin", "status", "--json", "--url", url, "--token", "t").finally(() => server.close());
}

test("a moment without a leader is not critical", async () => {
  const responses = ["critical", "warning"];
  const run = await askStatusOf((_, response) => response.end(JSON.stringify({ health: responses.shift() })));
  assert.deepEqual([run.code, responses], [1, []], run.text);
});

test("the status does not wait for a node that rejects and then hangs", async () => {
  // The server rejects requests for 5 s, then hangs until 13 s have passed. A retry must not reset
  // the CLI's 9 s deadline.
  let first;
  const run = await askStatusOf((_, response) => {
    const passed = Date.now() - (first ??= Date.now());
    if (passed < 5000) response.writeHead(503).end("{}");
    else setTimeout(() => response.end('{"health":"ok"}'), 13000 - passed).unref();
  });
  assert.equal(run.code, 2, run.text);
});

test("without a quorum, the status still shows the nodes and what to do", async () => {
  await Promise.all(cluster.others(node).map(other => other.kill()));
  await untilSays(["status"], 2, /^CRITICAL: no quorum [^]*admin recover[^]* active +down /);
  assert.match(await node.readiness(), /^not ready; partitioned/);
});
