// Tests link previews: what the node fetches, which addresses it never contacts (SSRF), and what a
// sender cannot forge.
import assert from "node:assert/strict";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { objectsIn } from "../files/album.mjs";
import { addKey, backEnd, call } from "../lib/back_end.mjs";
import { issueCertificate } from "../lib/certs.mjs";
import { Client } from "../lib/client.mjs";
import { WrongClocks } from "../lib/faults/wrong_clocks.mjs";
import { wordsIn } from "../lib/files.mjs";
import { Node, tempDir } from "../lib/node.mjs";
import { adminToken } from "../lib/token.mjs";
import { download } from "../lib/uploads.mjs";
import { until } from "../lib/wait.mjs";
import { WebSites, article, html, pixel, pngWithSide, redirect } from "../lib/web_sites.mjs";
import { WebhookReceiver } from "../lib/webhook.mjs";

const dir = tempDir();
const clocks = new WrongClocks();
const url = "http://news.test/tea";
/// More than the node's response size limit plus the kernel's socket buffers.
const FLOOD_BYTES = 48 << 20;
let node,
  sites,
  key,
  shop,
  count = 0;

before(async () => {
  issueCertificate(dir, "changing.test");
  const file = name => readFileSync(join(dir, name));
  sites = await WebSites.start({ key: file("changing.test.key"), cert: file("changing.test.pem") });
  Object.assign(sites.pages, {
    "/tea": article({ title: "Tea &amp; cake", description: "At five", picture: "img/tea.png?a=1&amp;b=2" }),
    "/img/tea.png?a=1&b=2": html(pixel, "application/octet-stream"),
    "/secret": article({ title: "Secret" }),
  });
  // Link previews must ignore the outbound proxy and all options that allow private addresses.
  const proxy = `http://127.0.0.1:${sites.variables.HTTP_PORT}`;
  node = await Node.start({
    args: [
      "--push-private",
      "--outbound-proxy",
      proxy,
      "--no-proxy",
      "127.0.0.1",
      "--outbound-deny",
      "93.184.217.0/24",
    ],
    wrap: [...clocks.wrap("node"), `SSL_CERT_FILE=${dir}/ca.pem`, `http_proxy=${proxy}`, ...sites.wrap],
  });
  await admin("PUT", "settings/link-previews", { value: "people" });
  key = await addKey(node, "shop");
  shop = await Client.open(node, { user: "shop", token: key });
});
after(async () => {
  await node?.remove();
  clocks.remove();
  rmSync(dir, { recursive: true });
});

/// A new writer and reader in a group.
async function newScene(rights = { restricted: false }) {
  const conv = `a:${++count}`;
  const [ann, bob] = await Promise.all(
    ["ann", "bob"].map(async name => {
      await shop.ask("user.put", { user: name + count, ...rights });
      const account = await shop.ask("user.token", { user: name + count });
      return Object.assign(await Client.open(node, account), { account });
    }),
  );
  await shop.ask("conv.put", { conv, members: [ann.user, bob.user] });
  const read = async ({ seq }) => (await bob.ask("msg.get", { conv, seqs: [seq] })).messages[0];
  return {
    conv,
    ann,
    bob,
    read,
    preview: (link = url, fields) => ann.ask("link.preview", { conv, url: link, ...fields }),
    send: async (text, link_preview) => read(await ann.send(conv, text, { link_preview })),
  };
}

const admin = (method, path, body) => backEnd(node, adminToken(node, 7 * 86400))(method, `admin/${path}`, body);
const isStored = id => objectsIn(join(node.data, "files")).some(name => name.endsWith(id));

test("a reader gets the preview and its image from the node, and a deletion purges both", async () => {
  const { conv, ann, bob, preview, send } = await newScene();
  sites.pages["/short"] = redirect("//www.news.test/tea#top");
  const link = "http://short.test/short";
  const { card, code } = await preview(link, { cid: "c" });
  assert.deepEqual(card, {
    url: link,
    host: "www.news.test",
    title: "Tea & cake",
    description: "At five",
    picture: card.picture,
  });
  assert.deepEqual((await preview(link, { cid: "c" })).card, card);
  assert.deepEqual((await bob.ask("file.link", { ids: [card.picture] })).links, []);
  const { seq, link_preview } = await send(`Look (${link}).`, code);
  assert.deepEqual(link_preview, card);
  assert.deepEqual((await bob.hears(conv, 1))[0].link_preview, card);
  assert.deepEqual(await download(node, bob.account.token, card.picture), pixel);

  await ann.ask("msg.delete", { conv, seq });
  assert.equal((await admin("POST", "purge", {})).nodes[0].state, "done");
  assert(!isStored(card.picture));
  assert.deepEqual(await wordsIn(node.data, ["Tea & cake", "short.test"]), []);
});

test("a writer can neither change a preview, nor keep it without its link", async () => {
  const { conv, ann, bob, preview, send, read } = await newScene();
  const { card, code } = await preview();
  const changed = Buffer.from(Buffer.from(code, "base64url").toString("latin1").replace("cake", "coke"), "latin1");
  await assert.rejects(send(url, changed.toString("base64url")), { code: "bad_request" });
  for (const text of ["no link", `${url}pot`, `http://evil.test/?${url}`])
    assert.equal((await send(text, code)).link_preview, undefined, text);

  const message = await send(url, code);
  const { picture, ...withoutPicture } = card;
  assert.deepEqual((await send(url, code)).link_preview, withoutPicture);
  await ann.ask("msg.edit", { conv, seq: message.seq, body: { text: `See ${url}` } });
  assert.deepEqual((await read(message)).link_preview, card);
  await ann.ask("msg.edit", { conv, seq: message.seq, body: { text: "See http://evil.test/" } });
  assert.equal((await read(message)).link_preview, undefined);
  await bob.event("the edit", ({ link_preview_removed }) => link_preview_removed);
  await until("the picture to go", () => !isStored(picture));

  // The sender cannot substitute the preview image by starting an upload with the same idempotency key (`cid`).
  await ann.ask("file.begin", { conv, cid: "own", size: pixel.length, name: "link-preview", type: "image/png" });
  assert.deepEqual((await preview(url, { cid: "own" })).card, withoutPicture);
});

test("a new server fetches no link until the operator enables previews", async t => {
  const fresh = await Node.start({ wrap: sites.wrap });
  t.after(() => fresh.remove());
  const ann = await Client.open(fresh, ...(await fresh.accounts("ann")));
  const { conv } = await ann.ask("conv.create", { kind: "direct", members: [] });
  const requestsBefore = sites.requests.length;
  assert.equal(await ann.rejection("link.preview", { conv, url }), "forbidden");
  await ann.send(conv, url);
  assert.equal(sites.requests.length, requestsBefore);
  await backEnd(fresh, adminToken(fresh))("PUT", "admin/settings/link-previews", { value: "people" });
  assert.equal((await ann.ask("link.preview", { conv, url })).card.title, "Tea & cake");
});

test("neither previews nor pushes reach the address of the node's own host name", async t => {
  // All names under .test have the same public address.
  const own = await Node.start({
    args: ["--client-url", "https://chat.test", "--link-previews", "people"],
    wrap: ["env", `SSL_CERT_FILE=${dir}/ca.pem`, ...sites.wrap],
  });
  t.after(() => own.remove());
  const ann = await Client.open(own, ...(await own.accounts("ann")));
  const { conv } = await ann.ask("conv.create", { kind: "direct", members: [] });
  const requestsBefore = sites.requests.length;
  assert.deepEqual(await ann.ask("link.preview", { conv, url }), {});
  await ann.ask("push.register", {
    device: "d",
    kind: "webhook",
    url: "https://changing.test/",
    secret: "s".repeat(16),
  });
  assert.equal(await ann.rejection("push.test", {}), "refused");
  assert.equal(sites.requests.length, requestsBefore);
  assert.equal((await ann.ask("link.preview", { conv, url: "http://93.184.216.35/tea" })).card.title, "Tea & cake");
  assert.equal(sites.requests.at(-1).headers["caucus-untrusted-url"], "1");
});

test("the node calls no private address, however a link leads there", async () => {
  const { preview } = await newScene();
  const port = sites.variables.HTTP_PORT;
  const hosts = [
    "127.0.0.1",
    "localhost",
    "0x7f.1",
    "2130706433",
    "0",
    "169.254.169.254",
    "intranet.test",
    "168.63.129.16",
    "93.184.217.1",
    "[64:ff9b::93.184.217.1]",
    "[::1]",
    "[::ffff:10.0.0.1]",
    "[64:ff9b::a00:1]",
    `127.0.0.1:${port}`,
    "news.test:8080",
    "news.test@10.0.0.1",
  ];
  for (const link of [
    ...hosts.map(host => `http://${host}/secret`),
    "file:///etc/passwd",
    "ftp://news.test:80/secret",
  ]) {
    sites.pages["/away"] = redirect(link);
    sites.pages["/picture"] = article({ title: "Bait", picture: link });
    if (link.startsWith("http")) assert.deepEqual(await preview(link), {}, link);
    assert.deepEqual(await preview("http://news.test/away"), {}, link);
    assert.equal((await preview("http://news.test/picture")).card.picture, undefined, link);
  }
  // DNS rebinding: the name resolves to a public address for the first request, and to a private
  // address for the next.
  sites.pages["/away"] = redirect("http://changing.test/secret");
  assert.equal((await preview("https://changing.test/picture")).card.title, "Bait");
  assert.deepEqual(await preview("https://changing.test/away"), {});
  assert.equal(sites.requests.at(-1).host, "changing.test");
  assert.deepEqual(
    sites.requests.filter(request => request.url.endsWith("/secret")),
    [],
  );
  assert.deepEqual(await preview("https://news.test/tea"), {}, "the certificate is for another name");
});

test("a hostile site gets a bounded fetch, and holds up no send", async () => {
  const { conv, ann, preview } = await newScene();
  const pour = start => response => {
    const more = () => response.write(Buffer.alloc(1 << 16, " "), error => error || more());
    response.writeHead(200, { "content-type": "text/html" }).write(start, more);
  };
  Object.assign(sites.pages, {
    "/silent": () => {},
    "/loop": redirect("/loop"),
    "/text": html("<title>A</title>", "text/plain"),
    "/bomb.png": html(pngWithSide(5000), "image/png"),
    "/endless": pour("<title>Endless</title>"),
    "/endless.png": pour(pixel),
    "/script.png": html("<svg onload=alert(1)>", "image/png"),
  });
  let isWaiting = true;
  const slow = preview("http://news.test/silent").finally(() => {
    isWaiting = false;
  });
  await ann.send(conv, "hi");
  await ann.ask("profile.set", { name: "Ann" });
  assert(isWaiting);
  for (const path of ["loop", "text", "missing"]) assert.deepEqual(await preview(`http://news.test/${path}`), {}, path);
  assert.equal(sites.requests.filter(request => request.url === "/loop").length, 6);
  assert.equal((await preview("http://news.test/endless")).card.title, "Endless");
  for (const picture of ["/endless.png", "/script.png", "/bomb.png"]) {
    sites.pages["/picture"] = article({ title: "Bait", picture });
    assert.equal((await preview("http://news.test/picture")).card.picture, undefined, picture);
  }
  for (const [start, filler] of [
    ["0\r\n", `X: ${"a".repeat(999)}\r\n`],
    ["1;", "a"],
  ]) {
    // Flood the node with HTTP trailers, and with a chunk extension.
    let written = 0;
    sites.pages["/flood"] = ({ socket }) => {
      const block = filler.repeat((1 << 16) / filler.length);
      const more = () => socket.write(block, error => error || (written += block.length) > FLOOD_BYTES || more());
      socket.write(`HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n${start}`, more);
    };
    assert.deepEqual(await preview("http://news.test/flood"), {});
    assert(written < FLOOD_BYTES, `the node has read all after ${JSON.stringify(start)}`);
  }
  assert.deepEqual(await slow, {});
});

test("a moderation webhook receives the preview, and its replacement may remove the link", async t => {
  const { conv, preview, send } = await newScene();
  const receiver = await WebhookReceiver.start();
  t.after(() => receiver.stop());
  await backEnd(node, key)("PUT", "webhooks/rules", { url: receiver.url, check: {} });
  await shop.ask("conv.put", { conv, check: "rules" });
  let seen;
  receiver.decide = request => (seen = request) && { action: "replace", body: { text: "No links." } };
  const { card, code } = await preview();
  assert.equal((await send(url, code)).link_preview, undefined);
  assert.deepEqual(seen.link_preview, card);
});

test("bots and restricted users get no previews by default, and a setting controls previews", async () => {
  const { conv, ann, preview, send } = await newScene();
  const { code } = await preview();
  const restricted = await newScene({});
  await assert.rejects(restricted.preview(), { code: "forbidden" });
  assert.equal((await restricted.send(url, code)).link_preview, undefined);
  await shop.ask("user.put", { user: restricted.ann.user, rights: { link_preview: true } });
  assert.deepEqual(
    Object.keys((await restricted.preview()).card),
    ["url", "host", "title", "description"],
    "no picture without the right `upload`",
  );
  for (const as of [undefined, ann.user])
    assert.equal(await shop.rejection("link.preview", { conv, url, as }), "forbidden");

  await admin("PUT", "settings/link-previews", { value: "all" });
  await until(
    "the setting",
    async () =>
      (await call(node, key, "POST", "commands", { op: "link.preview", conv, url, as: ann.user })).body.ok?.card
        .picture,
  );
  await admin("PUT", "settings/link-previews", { value: "off" });
  await until("the setting", () =>
    preview().then(
      () => false,
      error => error.code === "forbidden",
    ),
  );
  assert.equal((await send(url, code)).link_preview, undefined);
  await admin("PUT", "settings/link-previews", { value: "people" });
  await until("the setting", () => preview().catch(() => false));
});

test("an unsent preview expires with its image", async () => {
  const { card, code } = await (await newScene()).preview();
  assert(isStored(card.picture));
  await node.stop();
  clocks.set("node", 25 * 3600_000);
  node.args = [...node.args, "--trust-clock"];
  await node.up();
  await until("the picture to go", () => !isStored(card.picture));
  shop = await Client.open(node, { user: "shop", token: key });
  assert.equal((await (await newScene()).send(url, code)).link_preview, undefined);
});
