// Tests uploads with tus 1.0.0 and downloads through signed URLs, on one node.
import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { readdirSync } from "node:fs";
import http from "node:http";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { after, before, test } from "node:test";
import { addKey } from "../lib/back_end.mjs";
import { Client } from "../lib/client.mjs";
import { httpFault } from "../lib/contract/contract_http.mjs";
import { Node } from "../lib/node.mjs";
import { addressOf, download, upload } from "../lib/uploads.mjs";
import { until } from "../lib/wait.mjs";

const origin = "https://shop.example";
const bytes = randomBytes(1_300_000); // several chunks
let node, ann, bob, eve, client, conv;

before(async () => {
  node = await Node.start({ args: ["--max-file", "64M", "--allow-origin", origin] });
  [ann, bob, eve] = await node.accounts("ann", "bob", "eve");
  client = await Client.open(node, ann);
  ({ conv } = await client.ask("conv.create", { kind: "direct", members: ["bob"] }));
});
after(() => node?.remove());

const base64 = text => Buffer.from(text).toString("base64");
const parts = () => readdirSync(join(node.data, "uploads"));
const at = offset => ({ "upload-offset": offset, "content-type": "application/offset+octet-stream" });
const open = (method, url, headers) =>
  http.request(url, {
    method,
    headers: { "tus-resumable": "1.0.0", authorization: `Bearer ${ann.token}`, ...headers },
  });

/// Returns the response headers, plus `status` and `body`.
async function responseTo(request) {
  const [reply] = await once(request, "response");
  const body = await buffer(reply);
  return { ...reply.headers, status: reply.statusCode, body };
}

/// Sends a request, and validates the response against openapi.yaml.
async function ask(method, url, headers, content) {
  const { status, body, ...told } = await responseTo(open(method, url, headers).end(content));
  assert.equal(
    httpFault(method, new URL(url).pathname, undefined, { status, headers: new Headers(told), text: body.toString() }),
    null,
  );
  return { ...told, status, body };
}

const endpoint = () => `${node.http}/api/v1/uploads`;
const offsetOf = async url => Number((await ask("HEAD", url))["upload-offset"]);

async function create(size) {
  const reply = await ask("POST", endpoint(), { "upload-length": size, "upload-metadata": `conv ${base64(conv)}` });
  assert.equal(reply.status, 201);
  assert(Date.parse(reply["upload-expires"]) > Date.now());
  return new URL(reply.location, endpoint()).href;
}

/// Sends the file to Bob, and returns his signed URL for it.
async function share(id) {
  await client.send(conv, "a file", { files: [{ id }] });
  return addressOf(node, bob.token, id);
}

test("a file arrives as it was sent, also an empty one", async () => {
  for (const content of [bytes, Buffer.alloc(0), Buffer.from("x")]) {
    const id = await upload(node, ann.token, content, { conv, filename: "a.bin" }, { retryDelays: null });
    await share(id);
    assert(content.equals(await download(node, bob.token, id)));
    const { messages } = await client.ask("msg.history", { conv, limit: 1 });
    assert.equal(messages[0].files[0].sha256, createHash("sha256").update(content).digest("hex"));
    assert.equal(await offsetOf(`${endpoint()}/${id}`), content.length);
  }
  await until("no parts", () => parts().length === 0);
});

test("an upload continues after a lost connection", async () => {
  const url = await create(bytes.length);
  const [before] = await node.counters("uploaded_bytes");
  const broken = open("PATCH", url, at(0)).on("error", () => {});
  broken.write(bytes.subarray(0, 300_000));
  await until("the first piece", async () => (await offsetOf(url)) > 0);
  broken.destroy();
  const id = await upload(node, ann.token, bytes, {}, { uploadUrl: url, overridePatchMethod: true });
  assert(url.endsWith(id));
  assert.deepEqual(await node.counters("uploaded_bytes"), [before + bytes.length]);
  assert(bytes.equals((await ask("GET", await share(id))).body));
});

test("wrong requests are rejected, and change nothing", async () => {
  const url = await create(4);
  const other = { authorization: `Bearer ${eve.token}` };
  const named = metadata => ({ "upload-length": 1, "upload-metadata": metadata });
  for (const [status, ...request] of [
    [400, "POST", endpoint()],
    [400, "POST", endpoint(), named("filename !")],
    [400, "POST", endpoint(), named(`conv ${base64([0xff, 0x22])}`)],
    [400, "POST", `${endpoint()}?as=bob`, { "upload-length": 1 }],
    [413, "POST", endpoint(), { "upload-length": 2 ** 26 + 1 }],
    [404, "POST", endpoint(), { ...named(`conv ${base64(conv)}`), ...other }],
    [403, "POST", endpoint(), { "upload-length": 1, "caucus-user": "bob" }],
    [401, "PATCH", url, { ...at(0), authorization: "Bearer no" }, "ab"],
    [412, "PATCH", url, { ...at(0), "tus-resumable": "0.2.2" }, "ab"],
    [415, "PATCH", url, { "upload-offset": 0 }, "ab"],
    [409, "PATCH", url, at(1), "ab"],
    [409, "PATCH", url, at(4)],
    [413, "PATCH", url, at(0), "abcde"],
    [413, "PATCH", url, { ...at(0), "transfer-encoding": "chunked" }, "abcde"],
    [404, "PATCH", url, { ...at(0), ...other }, "ab"],
    [404, "HEAD", url, other],
    [404, "DELETE", url, other],
    [404, "HEAD", `${endpoint()}/..%2fsecret`],
  ])
    assert.equal((await ask(...request)).status, status, JSON.stringify(request));
  assert.equal(await offsetOf(url), 0);
});

test("a client that expects 100 Continue gets it only for a valid request", async () => {
  const url = await create(2);
  for (const [offset, status, connection] of [
    [3, 409, "close"],
    [0, 204, undefined],
  ]) {
    const request = open("PATCH", url, {
      ...at(offset),
      expect: "100-continue",
      "content-length": 2,
      connection: "keep-alive",
    });
    const reply = await responseTo(request.on("continue", () => request.end("ab")));
    assert.deepEqual([reply.status, reply.connection, request.writableEnded], [status, connection, status === 204]);
    request.destroy();
  }
});

test("a cancelled partial upload is deleted from the disk", async () => {
  for (const cancel of [
    async url => assert.equal((await ask("DELETE", url)).status, 204),
    url => client.ask("file.cancel", { id: url.split("/").at(-1) }),
  ]) {
    const url = await create(4);
    assert.equal((await ask("PATCH", url, at(0), "ab"))["upload-offset"], "2");
    assert(parts().length > 0);
    await cancel(url);
    assert.equal((await ask("HEAD", url)).status, 404);
    await until("no parts", () => parts().length === 0);
  }
});

test("an upload that is repeated with its cid makes no second file", async () => {
  for (const bytes of ["", "abc"]) {
    const send = () => upload(node, ann.token, bytes, { conv, cid: `c${bytes}` });
    assert.equal(await send(), await send());
  }
});

test("a service uploads for a user", async () => {
  const key = await addKey(node, "shop");
  assert(await share(await upload(node, key, "abc", { conv }, { headers: { "caucus-user": "ann" } })));
});

test("the page of an allowed origin can use tus", async () => {
  const reply = await ask("OPTIONS", endpoint(), { origin });
  assert.equal(reply["tus-max-size"], `${client.session.uploads.max_file}`);
  assert.match(reply["access-control-allow-methods"], /PATCH/);
  assert.match(reply["access-control-allow-headers"], /upload-offset/);
  assert.match(reply["access-control-expose-headers"], /Location/);
  assert(!(await ask("OPTIONS", endpoint(), { origin: "https://evil.example" }))["access-control-allow-origin"]);
});

test("a video is served inline, with range requests", async () => {
  const url = await share(await upload(node, ann.token, bytes, { conv, filename: "a.mp4", filetype: "video/mp4" }));
  const head = await ask("HEAD", url);
  assert.deepEqual([head["content-type"], head["content-length"]], ["video/mp4", `${bytes.length}`]);
  assert.match(head["content-disposition"], /^inline/);
  assert.match(head["cache-control"], /^private/);
  const part = await ask("GET", url, { range: "bytes=5-700000", "if-range": head.etag });
  assert.deepEqual([part.status, part["content-range"]], [206, `bytes 5-700000/${bytes.length}`]);
  assert(part.body.equals(bytes.subarray(5, 700001)));
  assert.equal((await ask("GET", url, { range: `bytes=${bytes.length}-` })).status, 416);
  assert.match((await ask("HEAD", `${url}?download`))["content-disposition"], /^attachment/);
  assert.equal((await ask("GET", url.replace("/files/", "/files/AAAA"))).status, 403);
});

test("an uploaded file cannot execute in the browser", async () => {
  for (const filetype of ["text/html", "image/svg+xml", "text/javascript"]) {
    const filename = "../\u202ea\r\nX-Evil: 1";
    const reply = await ask(
      "GET",
      await share(await upload(node, ann.token, "alert(1)", { conv, filename, filetype })),
    );
    assert.equal(reply["content-type"], "application/octet-stream");
    assert.equal(reply["x-content-type-options"], "nosniff");
    assert.match(reply["content-security-policy"], /^sandbox;/);
    assert.match(reply["content-disposition"], /^attachment/);
    assert.doesNotMatch(decodeURIComponent(reply["content-disposition"]), /[/\u202e\r\n]/);
  }
});

test("clients that do not read hold up nobody, and the node does not read ahead", async () => {
  const large = Buffer.alloc(2 ** 25, "large");
  const id = await upload(node, ann.token, large, { conv });
  const url = await share(id);
  const [before] = await node.counters("downloaded_bytes");
  const stalled = Array.from({ length: 9 }, () => http.get(url)); // more downloads than file threads
  await Promise.all(stalled.map(request => once(request, "response")));
  assert(large.equals(await download(node, bob.token, id)));
  const [now] = await node.counters("downloaded_bytes");
  assert(now - before < large.length + stalled.length * 2 ** 21, `${now - before} bytes were read`);
  for (const request of stalled) request.destroy();
});

test("a restart drops partial uploads, and below --min-free only downloads work", async () => {
  const address = await share(await upload(node, ann.token, "kept", { conv }));
  const url = await create(4);
  await ask("PATCH", url, at(0), "ab");
  const waiting = open("PATCH", url, { ...at(2), expect: "100-continue" }).on("error", () => {});
  await once(waiting, "continue");
  await node.stop();
  node.args = ["--min-free", "1000T"];
  await node.up();
  await until("a full disk", async () => /rejected/.test(await (await fetch(`${node.http}/readyz`)).text()));
  assert.equal(await offsetOf(url), 0);
  assert.equal((await ask("PATCH", url, at(0), "abcd")).status, 503);
  assert.throws(parts, { code: "ENOENT" });
  assert.equal(`${(await ask("GET", address)).body}`, "kept");
});
