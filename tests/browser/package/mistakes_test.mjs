// Tests that no wrong argument, token, URL or event name goes unreported. The tests enumerate the SDK's exports and
// methods, so they fail for a new entry point that has no checks.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, describe, it } from "node:test";

import { createElement } from "react";
import { renderToString } from "react-dom/server";
import WebSocket from "ws";

import { CLIENT_SIGNATURES, SHARED_SIGNATURES } from "../../../clients/javascript/client/signatures.js";
import { addKey } from "../../process/lib/back_end.mjs";
import { Node } from "../../process/lib/node.mjs";
import { until } from "../../process/lib/wait.mjs";
import { connected, LONG_MS, oneConversation, reconnect } from "../support/client.mjs";
import { FakeTimers, settled } from "../support/fake_timers.mjs";
import { importHooks } from "../support/hooks.mjs";

const PACKAGE = new URL("../../../clients/javascript/package.json", import.meta.url);
const sdk = {};
for (const { default: path } of Object.values(JSON.parse(readFileSync(PACKAGE, "utf8")).exports))
  Object.assign(sdk, await (path === "./react.js" ? importHooks() : import(new URL(path, PACKAGE))));
const { CaucusClient, CaucusServer, CaucusStore } = sdk;

const SECRET = `whsec_${"A".repeat(32)}`;
const ACCOUNT_FUNCTIONS = Object.keys(sdk).filter(name => /^async function \w+\(base\b/.test(sdk[name]));

/** Starts `call`, and returns a live list of its error and the console warnings. */
function reportsOf(call = () => {}, onReport = () => {}) {
  const reports = [];
  const report = text => reports.push(text) && onReport(reports);
  console.warn = report;
  (async () => call())().catch(error => report(`${error.message} (${error.code})`));
  return reports;
}

/** Waits for a matching report, because a late warning from an earlier call can arrive first. */
async function assertReported(call, pattern, label = String(call)) {
  let timer, reports;
  await new Promise(resolve => {
    timer = setTimeout(resolve, LONG_MS);
    reports = reportsOf(call, all => pattern.test(all.join()) && resolve());
  });
  clearTimeout(timer);
  await settled();
  assert.match(reports.join(), pattern, `${label}: ${reports}`);
}

function methodsOf(object) {
  if (object === Object.prototype) return [];
  const own = Object.entries(Object.getOwnPropertyDescriptors(object))
    .filter(([name, { value }]) => typeof value === "function" && !/^(_|constructor$|emit$|subscribe$)/.test(name))
    .map(([name]) => name);
  return [...new Set([...own, ...methodsOf(Object.getPrototypeOf(object))])];
}

/** Creates a client of a fake node, without connecting. */
function stoppedClient(options) {
  const [node, timers] = [oneConversation(), new FakeTimers()];
  const client = new CaucusClient({ url: "http://node", token: "good", WebSocket: node.WebSocket, timers, ...options });
  return { node, timers, client };
}

function render(client, hook) {
  renderToString(
    createElement(
      sdk.CaucusProvider,
      { client },
      createElement(() => void hook()),
    ),
  );
}

/** Maps each export to a mistake and its expected report. */
const MISTAKES = {
  ...Object.fromEntries(
    ACCOUNT_FUNCTIONS.map(name => [name, [() => sdk[name]("http://node", "ann"), /an object with/]]),
  ),
  ...Object.fromEntries(
    Object.keys(sdk)
      .filter(name => name.startsWith("use"))
      .map(name => [name, [client => render(client, () => sdk[name]({ conv: "c" })), /expected string|too many/]]),
  ),
  registration: [() => sdk.registration(), /url must be/],
  baseOf: [() => sdk.baseOf(), /url must be/],
  useClient: [() => render(null, sdk.useClient), /needs a <CaucusProvider/],
  CaucusProvider: [() => render({}, sdk.useClient), /needs a CaucusClient/],
  CaucusClient: [() => new CaucusClient("http://node", "token"), /{url, token}/],
  CaucusServer: [() => new CaucusServer("http://node", "key"), /{url, key}/],
  CaucusStore: [client => new CaucusStore({ client }), /needs a CaucusClient/],
  Bot: [() => new sdk.Bot({ key: "k" }), /url/], // process/clients/bots_test.mjs covers its methods
  CursorFile: [() => new sdk.CursorFile(), /needs a path/],
  indexedDbStorage: [() => sdk.indexedDbStorage(), /expected string/],
  keyValueStores: [() => sdk.keyValueStores("chat"), /getItem/],
  ban: [client => sdk.ban(client, "c", "ben", { deleteMessages: "no" }), /deleteMessages must be/],
  click: [client => sdk.click(client, "c", "yes"), /conv must be/],
  onClick: [client => sdk.onClick(client, "yes", () => {}), /expected function/],
  waitForDecision: [client => sdk.waitForDecision(client, 1), /conv must be/],
  forward: [client => sdk.forward(client, { conv: "c", seq: 1 }, "c"), /conv must be/],
  newMeetingUrl: [() => sdk.newMeetingUrl("https://meet.test"), /needs a CaucusClient/],
  meetingUrlOf: [client => sdk.meetingUrlOf({ body: {} }, client), /needs a CaucusClient/],
  signWebhook: [() => sdk.signWebhook(SECRET, {}, "{}"), /{id, timestamp}/],
  verifyWebhook: [() => sdk.verifyWebhook(SECRET, {}, { events: [] }), /raw request body/],
  verifyCheck: [() => sdk.verifyCheck(undefined, {}, "{}"), /secret is empty/],
  visibleText: null, // accepts any value
  CaucusError: null, // not an entry point
  CaucusChat: null, // passes its props to the element
  CaucusChatElement: null, // see page/element_test.mjs
};

describe("a wrong argument", () => {
  it("is reported by every export", async () => {
    assert.deepEqual(Object.keys(MISTAKES).sort(), Object.keys(sdk).sort());
    for (const [name, row] of Object.entries(MISTAKES))
      if (row) await assertReported(() => row[0](stoppedClient().client), row[1], name);
  });

  it("is reported by every method, even offline", async () => {
    const { client, timers } = stoppedClient();
    const server = new CaucusServer({ url: "http://node", key: "k", timers, fetch: async () => Response.json({}) });
    for (const make of [() => stoppedClient().client, () => server.asUser("ann"), () => new CaucusStore(client)])
      for (const name of methodsOf(make()))
        await assertReported(() => make()[name](Number.NaN), /got NaN|too many|url must be/, name);
  });

  it("is reported if it makes a call do nothing", async () => {
    const { client, timers } = await connected(oneConversation());
    const store = new CaucusStore(client, { timers });
    for (const [call, pattern] of [
      [() => client.markRead("c"), /seq in markRead\(conv, seq\): expected number, got undefined/],
      [() => client.pins("c", 5), /expected object/],
      [() => client.on("ready"), /expected function/],
      [() => client.retry("typo"), /no message/],
      [() => client.discard("typo"), /no message/],
      [() => client.setToken(Promise.resolve("secret")), /got promise$/],
      [() => store.subscribe("change", () => {})(), /expected function/],
      [() => store.watchConversation("x"), /x does not exist/],
      [() => store.watchTyping("y"), /y does not exist/],
      [() => store.watchReceipts("z"), /z does not exist/],
      [() => stoppedClient({ roams: "no" }), /option roams/],
    ])
      await assertReported(call, pattern);
  });

  it("is reported once if it is an unknown event name", () => {
    const { client } = stoppedClient();
    const reports = reportsOf(() => ["mesage", "mesage", "message"].forEach(name => client.on(name, () => {})));
    assert.equal(reports.length, 1);
    assert.match(reports[0], /unknown event "mesage"; known: .* message,/);
  });
});

describe("a client that is not online", () => {
  it("reports a missing connect()", async () => {
    const { client, timers } = stoppedClient();
    const reports = reportsOf(() => client.send("c", {}));
    await timers.advance(0);
    assert.match(reports.join(), /await client.connect/);
    await assert.rejects(client.history("c"), { code: "disconnected", message: /await client.connect/ });
  });

  it("rejects connect(), logs each outage once, and still sends its queue", async () => {
    const { client, node, timers } = stoppedClient();
    const store = new CaucusStore(client, { timers });
    const reports = reportsOf();
    node.reachable = false;
    const sent = client.send("c", {});
    await Promise.all([assert.rejects(client.connect(), { retry: true }), timers.advance(10_000)]);
    assert.deepEqual(reports, ["caucus-chat: Cannot reach ws://node/ws. (disconnected)"]);
    assert.equal(store.connection().error.code, "disconnected");
    node.reachable = true;
    await timers.advance(LONG_MS);
    assert.deepEqual([(await sent).seq, client.error], [1, null]);
    await reconnect(node, timers);
    assert.equal(reports.length, 1);
    node.reachable = false;
    await reconnect(node, timers);
    assert.equal(reports.length, 2);
  });

  it("reports to an error listener instead of the console", async () => {
    const { client } = stoppedClient({ token: null, renewToken: () => 7 });
    const reports = reportsOf();
    client.on("error", ({ code }) => reports.push(code));
    const connecting = client.connect();
    await settled();
    client.close();
    await assert.rejects(connecting, /closed/);
    assert.deepEqual(reports, ["no_token"]);
  });
});

describe("the server's URL", () => {
  it("has the same forms for all classes and functions", async () => {
    for (const rest of ["://ws", "s://host:8443/chat", "://[::1]:80/a/news"])
      for (const url of ["http", "ws"].flatMap(to => ["", "/", "/ws", "/ws/"].map(end => to + rest + end))) {
        const asked = [];
        const fetch = async url => asked.push(new URL(url).href) && Response.json({});
        await new CaucusServer({ url, key: "k", fetch }).webhooks();
        await sdk.login(new URL(url), {}, fetch);
        assert.deepEqual(
          asked,
          ["webhooks", "login"].map(path => new URL(`http${rest}/api/v1/${path}`).href),
        );
        assert.equal(stoppedClient({ url }).client.url, `ws${rest}/ws`);
      }
  });

  it("may be a reverse proxy's own WebSocket path, as in 1.0.0", async () => {
    const node = oneConversation();
    const tried = [];
    function Socket(url) {
      tried.push(url);
      return new node.WebSocket(url.includes("/ws") ? "ws://dead" : url);
    }
    node.dead = ["dead"];
    const url = "ws://node/socket?tenant=1";
    const { timers } = await connected(node, { url, WebSocket: Socket });
    await timers.advance(LONG_MS);
    await reconnect(node, timers);
    assert.deepEqual(tried, ["ws://node/socket/ws?tenant=1", url, url]);
  });
});

describe("with a real node", () => {
  const conv = "a:1";
  let node, key, server, token;
  before(async () => {
    node = await Node.start();
    key = await addKey(node, "shop");
    server = new CaucusServer({ url: node.ws, key });
    await server.putUser("ann");
    await server.putConversation(conv, { members: ["ann", "shop"] });
    await until("Ann's group", async () => (await server.asUser("ann").listConversations()).conversations[0]);
    ({ token } = await server.token("ann"));
  });
  after(() => node.remove());

  function clientOf(t, options) {
    const client = new CaucusClient({ url: node.http, WebSocket, ...options });
    t.after(() => client.close());
    return client;
  }

  it("a correct program logs nothing", async t => {
    const reports = reportsOf();
    const client = clientOf(t, { renewToken: () => token });
    await client.connect();
    await client.history(conv);
    const received = new Promise(resolve => client.on("message", resolve));
    await server.send(conv, { text: "hello" });
    const message = await received;
    assert.deepEqual([message.conv, message.body.text, reports], [conv, "hello", []]);
  });

  it("both classes take both argument orders of send", async t => {
    const client = clientOf(t, { token: key });
    await client.connect();
    const [actions, mentions] = [[{ id: "yes", label: "Yes" }], ["ann"]];
    let count = 0;
    for (const sender of [client, server]) {
      for (const order of [o => [{ ...o, mentions }], o => [mentions, o], o => [undefined, { ...o, mentions }]]) {
        const cid = `cid-${++count}`;
        const { seq } = await sender.send(conv, { text: "?" }, ...order({ cid, actions, reply_to: null }));
        const [stored] = (await server.getMessages(conv, [seq])).messages;
        assert.deepEqual([stored.cid, stored.actions, stored.mentions], [cid, actions, mentions]);
      }
      const { seq } = await sender.send(conv, { text: "!" }, { from: "ann" });
      assert.equal((await server.getMessages(conv, [seq])).messages[0].from, "ann");
    }
  });

  it("a wrong token is reported, and a queued message waits for a valid token", async t => {
    const client = clientOf(t, { token: "wrong" });
    const sent = client.send(conv, { text: "queued" });
    await assertReported(() => void client.connect(), /bad_token/);
    await assert.rejects(client.connect(), { code: "bad_token" });
    client.setToken(token);
    await client.connect();
    await sent;
    await assert.rejects(clientOf(t, { renewToken: () => "wrong", random: () => 0 }).connect(), { code: "bad_token" });
  });

  it("every method reports a wrong conversation id", async t => {
    const client = clientOf(t, { token });
    await client.connect();
    const samples = { str: "ann", num: 1, boo: true, obj: {}, arr: ["ann"], any: ["ann"] };
    for (const [object, signatures] of [
      [client, CLIENT_SIGNATURES],
      [server, SHARED_SIGNATURES],
    ])
      for (const [name, signature] of Object.entries(signatures)) {
        if (Object.keys(signature)[0] !== "conv") continue;
        const rest = Object.values(signature)
          .slice(1)
          .map(type => samples[type.slice(0, 3)]);
        await assertReported(() => object[name]("typo", ...rest), /conv|Blob/, name);
      }
    await assertReported(() => client.leave("a:typo"), /leave did nothing/);
    await assertReported(() => client.typing("a:typo", true), /conv_not_found/);
    await assertReported(() => client.setStatus("asleep"), /status/);
    await assertReported(() => server.events({ types: ["mesage"] }).next(), /bad_request/);
    for (const name of ACCOUNT_FUNCTIONS.filter(name => name !== "registration"))
      await assert.rejects(sdk[name](node.http, {}), Error, name);
  });
});
