// Tests of transient errors, versioning and Object Lock. bucket_test.mjs runs them against a fake, and s3.mjs against
// MinIO, which keeps the fake honest.
//
// A server has `key`, `port`, start(), remove(), createBucket(name, { isVersioned, isLocked }),
// putObject(bucket, key, bytes), deleteObject(bucket, key), endLocks(bucket), and listVersions(bucket), which returns
// { key, id, isMarker } for each version.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { adminAt, caucus } from "../lib/caucus.mjs";
import { Node } from "../lib/node.mjs";
import { addressOf } from "../lib/uploads.mjs";
import { parallel, until } from "../lib/wait.mjs";
import { Album, makeBackupKey, objectsIn, statusSays, succeeds } from "./album.mjs";
import { S3Proxy, faults } from "./s3_proxy.mjs";

const large = 600_000; // has block checksums
const isAboutVersions = request => /versionId=|versions=/.test(request);

/// Starts a node that keeps its uploads in the bucket `files`, and one backup in the bucket `backups`.
async function start(t, Server, options, chooseFault) {
  const [server, proxy] = [new Server(), new S3Proxy()];
  let node;
  t.after(async () => {
    await node?.remove();
    proxy.remove();
    await server.remove();
  });
  await server.start();
  await proxy.start(server.port);
  if (chooseFault) proxy.chooseFault = chooseFault;
  Object.assign(process.env, server.key);
  for (const name of ["files", "backups"]) await server.createBucket(name, options);
  const [files, backups] = ["files", "backups"].map(
    name => `s3://${name}/chat?endpoint=${proxy.endpoint}&region=us-east-1`,
  );
  const keeps = ["--backup-keep", "1", "--backup-keep-daily", "0"];
  const keyOptions = makeBackupKey(t);
  node = await Node.start({ args: ["--files", files, "--backup-to", backups, ...keyOptions, ...keeps] });
  const album = await Album.begin(node);
  return {
    server,
    proxy,
    node,
    album,
    fromBackups: ["--from", backups, ...keyOptions],
    versionsOf: async ({ id }) => (await server.listVersions("files")).filter(({ key }) => key.endsWith(id)),
    deleteMessage: ({ seq }) => album.ask(node, "msg.delete", { conv: album.conv, seq }),
    /// Makes enough backups to prune all earlier ones. Returns the keys that then have a delete marker.
    async rotateBackups() {
      for (let i = 0; i < 3; ++i) await succeeds(adminAt(node, "backup"));
      return (await server.listVersions("backups")).filter(({ isMarker }) => isMarker).map(({ key }) => key);
    },
  };
}

async function purgeEnds(node, code, pattern) {
  const purge = await adminAt(node, "purge");
  assert.equal(purge.code, code, purge.text);
  assert.match(purge.text, pattern);
}

/// A purge sweeps again only if no other purge has just run, so this may take two.
const purgeSucceeds = node => until("a purge", async () => (await adminAt(node, "purge")).code === 0, { pause: 2500 });

export function testBuckets(Server, { restores }) {
  test("uploads, backups and restores succeed although 1 % of requests fail", async t => {
    const { slowDown, internalError, badGateway, requestTimeout, reset, lostResponse, cutResponse } = faults;
    let kinds = [slowDown, internalError, badGateway, requestTimeout, reset, lostResponse, cutResponse];
    let requests = 0;
    const choose = () => ++requests % 100 === 0 && kinds[(requests / 100) % kinds.length];
    const { proxy, node, album, fromBackups } = await start(t, Server, {}, choose);
    await parallel([...Array(200).keys()], 4, i => album.add(node, i % 50 === 0 ? large : 100));
    await album.check(node);
    await succeeds(adminAt(node, "backup"));
    assert.doesNotMatch(node.said, /upload_failed|download_failed|file_store_problem/);
    assert(proxy.injected > 2 * kinds.length);

    await node.stop();
    kinds = [slowDown];
    for (let i = 0; i < restores; ++i) {
      const [before, data] = [proxy.injected, join(node.data, `restored-${i}`)];
      await succeeds(caucus("admin", "restore", ...fromBackups, "--data", data));
      assert(proxy.injected >= before + 2);
      const names = objectsIn(join(data, "files"));
      for (const { id, bytes } of album.files) {
        const name = names.find(one => one.endsWith(id));
        assert(bytes.equals(readFileSync(join(data, "files", name))), id);
      }
    }
  });

  test("a hanging request is retried, a denied one is not, and a scrub reads the bucket", async t => {
    const deniesVersions = request => isAboutVersions(request) && faults.denied;
    const { server, proxy, node, album, versionsOf, deleteMessage } = await start(t, Server, {}, deniesVersions);
    for (const size of [100, large]) await album.add(node, size);
    const [small, big] = album.files;
    const address = await addressOf(node, album.account.token, small.id);
    for (const [fault, status, attempts] of [
      [faults.hang, 200, 2],
      [faults.denied, 503, 1],
    ]) {
      let seen = 0;
      proxy.chooseFault = request => request.endsWith(small.id) && ++seen === 1 && fault;
      assert.equal((await fetch(address, { method: "HEAD" })).status, status);
      assert.equal(seen, attempts);
    }

    proxy.chooseFault = deniesVersions; // a bucket without versioning needs no such permission
    await succeeds(adminAt(node, "scrub"));
    const { key } = (await versionsOf(big)).find(version => !version.key.includes("checksums"));
    await server.putObject("files", key, randomBytes(large));
    const scrub = await adminAt(node, "scrub");
    assert.equal(scrub.code, 1, scrub.text);
    assert(scrub.text.includes(big.id), scrub.text);
    await deleteMessage(big);
    await purgeEnds(node, 0, /purged\n/);
    assert.deepEqual(await versionsOf(big), []);
  });

  test("deleting an object deletes all its versions, also after a missing permission is granted", async t => {
    const { server, proxy, node, album, versionsOf, deleteMessage, rotateBackups } = await start(t, Server, {
      isVersioned: true,
    });
    for (const size of [large, 100, 100]) await album.add(node, size);
    const [overwritten, denied, lost] = album.files;
    await succeeds(adminAt(node, "backup"));
    for (const { key } of await versionsOf(overwritten)) await server.putObject("files", key, randomBytes(9));
    assert.equal((await versionsOf(overwritten)).length, 4);
    await deleteMessage(overwritten);
    await purgeEnds(node, 0, /purged\n/);
    assert.deepEqual(await versionsOf(overwritten), []);
    assert.deepEqual(await rotateBackups(), []);
    const keys = (await server.listVersions("backups")).map(({ key }) => key);
    assert.equal(keys.filter(key => key.endsWith("/latest")).length, 1);

    for (const forbidden of [/versionId=/, /versions=/]) {
      proxy.chooseFault = request => forbidden.test(request) && faults.denied;
      if (forbidden.test("versionId=")) await deleteMessage(denied);
      await purgeEnds(node, 1, /text is purged, but .* deleted uploads: s3:\/\/files.* AccessDenied/);
      assert.notDeepEqual(await rotateBackups(), []);
      await statusSays(node, /deleted uploads: s3:\/\/files.* AccessDenied/);
      await statusSays(node, /expired backups: s3:\/\/backups.* AccessDenied/);
    }

    // Leftovers of an earlier release, which fill several pages; another program's object; and a mistake.
    await node.stop();
    const leftovers = Array.from(
      { length: 30 },
      () => `chat/${randomBytes(32).toString("hex")}-${lost.id.slice(0, 6)}${randomBytes(13).toString("hex")}`,
    );
    for (const key of [...leftovers, "chat/notes"]) await server.putObject("files", key, randomBytes(9));
    const [{ key: lostKey }] = await versionsOf(lost);
    for (const key of [...leftovers, "chat/notes", lostKey]) await server.deleteObject("files", key);
    proxy.chooseFault = () => null;
    await node.up();
    await purgeEnds(node, 0, /complete/);
    const remaining = (await server.listVersions("files")).map(({ key }) => key).filter(key => !/caucus-/.test(key));
    assert.deepEqual(remaining.sort(), [lostKey, lostKey, "chat/notes", "chat/notes"].sort());
    assert.deepEqual(await rotateBackups(), []);
    assert.doesNotMatch((await adminAt(node, "status")).text, /old versions/);
  });

  test("Object Lock is reported, and blocks neither backups nor the purge of text", async t => {
    const { server, node, album, versionsOf, deleteMessage, rotateBackups } = await start(t, Server, {
      isVersioned: true,
      isLocked: true,
    });
    await album.add(node, large);
    const [file] = album.files;
    const address = await addressOf(node, album.account.token, file.id);
    assert.notDeepEqual(await rotateBackups(), []);
    await statusSays(node, /expired backups.* until their locks expire/);
    await purgeEnds(node, 0, /purged, but expired backups.* Object Lock/);

    await deleteMessage(file);
    await purgeEnds(node, 1, /text is purged, but .* deleted uploads: s3:\/\/files.* Object Lock/);
    await statusSays(node, /deleted uploads: s3:\/\/files.* Object Lock/);
    assert.equal((await fetch(address, { method: "HEAD" })).status, 404);
    await node.stop();
    await node.up();
    await purgeEnds(node, 1, /deleted uploads: s3:\/\/files.* Object Lock/);

    for (const name of ["files", "backups"]) await server.endLocks(name);
    await purgeSucceeds(node);
    assert.deepEqual(await versionsOf(file), []);
    assert.deepEqual(await rotateBackups(), []);
    await until("the warnings to end", async () => !/Object Lock/.test((await adminAt(node, "status")).text));
  });
}
