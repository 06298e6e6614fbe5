// Smoke-tests an installed server through the installed npm package. ./dev check package runs this
// script in a fresh project.
//
//   visit.mjs first SETUP_LINK   Ann becomes the operator, invites Bob, and sends a file
//   visit.mjs again URL          Bob finds her message and its file, and replies
import assert from "node:assert/strict";
import { CaucusClient, login, register } from "caucus-chat";
import WebSocket from "ws";

const password = "correct horse battery";
const content = "a file that needs several requests\n".repeat(10000);
const [visit, link] = process.argv.slice(2);
const { origin, hash } = new URL(link);

/// Sends `Origin` as a browser does, so that the node compares it with `Host`.
class PageSocket extends WebSocket {
  constructor(url, protocols) {
    super(url, protocols, { origin });
  }
}

const waitFor = (client, event, matches) =>
  new Promise(resolve => client.on(event, value => matches(value) && resolve()));

async function connect(user) {
  const { token } = await login(origin, { user, password });
  const client = new CaucusClient({ url: `${origin.replace("http", "ws")}/ws`, token, WebSocket: PageSocket });
  client.connect();
  await waitFor(client, "ready", () => true);
  return client;
}

async function first() {
  assert.match(await (await fetch(link)).text(), /<title>Caucus/);
  await assert.rejects(register(origin, { user: "stranger", password }), { code: "forbidden" });
  await register(origin, { user: "ann", password, setup: hash.replace("#setup=", "") });
  const ann = await connect("ann");
  const { conv } = await ann.create({ kind: "group", title: "Chess", members: [] });
  const { code: invite } = await ann.createInvite({ conv });
  await register(origin, { user: "bob", password, invite });
  const bob = await connect("bob");
  const arrived = waitFor(bob, "messages", ({ messages }) => messages.some(({ body }) => body?.text === "Welcome"));
  const file = await ann.upload(conv, new Blob([content]), { name: "rules.txt" });
  await ann.send(conv, { text: "Welcome" }, [], { files: [file] });
  await arrived;
  ann.close();
  bob.close();
}

async function again() {
  const bob = await connect("bob");
  const [conv] = bob.conversations.keys();
  const { messages } = await bob.history(conv);
  const welcome = messages.find(({ body }) => body?.text === "Welcome");
  const { links } = await bob.fileLinks([welcome.files[0].id]);
  assert.equal(await (await fetch(links[0].url)).text(), content);
  assert((await bob.send(conv, { text: "Thanks" })).seq > welcome.seq);
  bob.close();
}

await { first, again }[visit]();
