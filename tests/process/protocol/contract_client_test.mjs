// Tests lib/client.mjs: if a node violates asyncapi.yaml, the test that uses
// the client must fail.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { test } from "node:test";
import { WebSocketServer } from "ws";

const library = new URL("../lib/client.mjs", import.meta.url);

/// Runs a program that sends `op` to a fake node, which answers every command
/// with `response`. Returns the program's output and exit code.
async function told(response, op, fields = {}) {
  const server = new WebSocketServer({ host: "127.0.0.1", port: 0 });
  await once(server, "listening");
  server.on("connection", socket => socket.on("message", () => socket.send(JSON.stringify(response))));
  const script = `
    import { Client } from ${JSON.stringify(library)};
    const client = await Client.connect(
      { ws: "ws://127.0.0.1:${server.address().port}" });
    const say = (error) => console.log(error.constructor.name, error.message);
    await client.ask("${op}", ${JSON.stringify(fields)})
      .then(() => console.log("well"), say);
    await client.when("nothing", () => true).catch(say);
    client.terminate();`;
  try {
    return await new Promise(resolve =>
      execFile(process.execPath, ["--input-type=module", "-e", script], { timeout: 120000 }, (error, stdout, stderr) =>
        resolve({ code: error?.signal ?? error?.code ?? 0, stdout, stderr }),
      ),
    );
  } finally {
    server.close();
    server.clients.forEach(socket => socket.terminate());
  }
}

function isBroken({ code, stdout, stderr }, pattern) {
  assert.equal(code, 1, stdout + stderr);
  const lines = stdout.trim().split("\n");
  assert.equal(lines.length, 2, stdout); // one line from `ask`, one from `when`
  for (const line of lines) {
    assert.match(line, /^Broken /);
    assert.match(line, pattern);
  }
  assert.match(stderr, pattern);
}

test("a valid response is accepted", async () => {
  const { code, stdout, stderr } = await told({ re: 1, ok: { conversations: [] } }, "conv.list");
  assert.equal(code, 0, stderr);
  assert.equal(stdout, "well\n");
});

test("an event with a field of the wrong type is reported", async () => {
  isBroken(
    await told({ ev: "typing", conv: "g:1", user: "ann", on: "yes" }, "conv.list"),
    /event\.typing: \/on must be boolean/,
  );
});

test("a response with an unknown field is reported", async () => {
  isBroken(
    await told({ re: 1, ok: { conversations: [], total: 0 } }, "conv.list"),
    /reply\.conv\.list: \/ok .*"total"/,
  );
});

test("a response without a required field is reported", async () => {
  isBroken(
    await told({ re: 1, ok: { conv: "g:1", seq: 1, id: "7" } }, "msg.send", { conv: "g:1", cid: "c", body: {} }),
    /reply\.msg\.send: \/ok .*'ts'/,
  );
});

test("a response to a command that the schema forbids is reported", async () => {
  isBroken(
    await told({ re: 1, ok: {} }, "typing", { conv: "g:1", on: 1 }),
    /taken, but wrong: command\.typing: \/on must be boolean/,
  );
});

test("a documented op that the node does not know is reported", async () => {
  const err = { code: "unknown_op", text: "x", retry: false, retry_after_ms: 0 };
  isBroken(await told({ re: 1, err }, "conv.list"), /conv\.list is written/);
});
