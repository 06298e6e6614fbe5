// Tests the Python SDK (clients/python) as users install it, including while the server is killed.
// tests/browser covers the JavaScript SDK.
import assert from "node:assert/strict";
import { execFile, execFileSync, spawn, spawnSync } from "node:child_process";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { after, before, describe, test } from "node:test";
import { promisify } from "node:util";
import { fileURLToPath } from "node:url";
import { addKey } from "../lib/back_end.mjs";
import { adminAt } from "../lib/caucus.mjs";
import { freePort, Node, tempDir } from "../lib/node.mjs";
import { until } from "../lib/wait.mjs";

const home = fileURLToPath(new URL("../../../clients/python/", import.meta.url));
const guide = readFileSync(new URL("../../../docs/guides/embed.md", import.meta.url), "utf8");
const directory = tempDir();
let python;

/// Runs a program to its end. Returns its whole output.
function run(program, ...args) {
  const { status, stdout, stderr, error } = spawnSync(program, args, { encoding: "utf8", cwd: directory });
  const output = error ?? stdout + stderr;
  assert.equal(status, 0, `${program} ${args.join(" ")} said:\n${output}`);
  return output;
}

describe("the Python SDK", () => {
  before(() => {
    python = execFileSync(join(home, "../../scripts/deps/python.sh"), { encoding: "utf8" }).trim();
  });
  after(() => rmSync(directory, { recursive: true, force: true }));

  test("passes its own tests", () => {
    assert.match(run(python, "-m", "unittest", "discover", "-s", join(home, "tests")), /^Ran \d\d tests/m);
  });

  test("sends its commands to a real node", async t => {
    const node = await Node.start();
    t.after(() => node.remove());
    const [ann] = await node.accounts("ann", "bob");
    assert.match(
      run(python, join(home, "tests/users.py"), node.http, node.ws, await addKey(node, "shop"), ann.token),
      /all worked/,
    );
  });

  test("reports a wrong argument, token, URL or event name at every entry point", async t => {
    const node = await Node.start({ args: ["--user-commands-per-second", "0"] });
    t.after(() => node.remove());
    const args = [join(home, "tests/mistakes.py"), node.http, await addKey(node, "shop")];
    assert.match((await promisify(execFile)(python, args, { cwd: directory })).stderr, /^OK$/m);
  });

  test("finishes a streamed reply after a restart, and waits for an approval", async t => {
    const node = await Node.start();
    t.after(() => node.remove());
    const [ann] = await node.accounts("ann");
    const key = await addKey(node, "shop");
    // Avoid the synchronous `run`: a blocked test process would stop reading the node's log, and
    // the pipe would fill up.
    for (const program of ["tests/resume.py", "tests/buttons.py"])
      assert.match(
        (
          await promisify(execFile)(python, [join(home, program), node.http, node.ws, key, ann.token], {
            encoding: "utf8",
            cwd: directory,
          })
        ).stdout,
        /all worked/,
      );
  });

  test("loses and repeats no streamed text while its server is killed", async () => {
    const node = await Node.start();
    const [ann, bob] = await node.accounts("ann", "bob");
    const talk = spawn(python, [join(home, "tests/talk.py"), node.ws, ann.token, bob.token, "bob"], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    try {
      let last;
      for await (const line of createInterface(talk.stdout)) {
        last = line;
        if (line === "streaming") {
          await node.kill();
          await node.up();
        }
      }
      assert.equal(last, "all arrived");
    } finally {
      talk.kill("SIGKILL");
      await node.remove();
    }
  });

  test("runs the backend of docs/guides/embed.md", async () => {
    const node = await Node.start();
    const shop = `http://localhost:${await freePort()}`;
    const { text } = await adminAt(node, "key", "add", "shop", "--role", "service");
    const [key] = /ck_\S+/.exec(text);
    const programs = ["events.py", "shop.py"].map(name => {
      const [, code] = new RegExp(`\`\`\`python\n(# ${name}.*?)\`\`\``, "s").exec(guide);
      writeFileSync(join(directory, name), code.replace("8080", node.port).replace("3000", new URL(shop).port));
      return () =>
        spawn(python, [name], {
          cwd: directory,
          stdio: ["ignore", "pipe", "inherit"],
          env: { ...process.env, CAUCUS_KEY: key },
        });
    });
    const events = programs[0]();
    let backEnd;
    try {
      await until("the feed to begin", () => existsSync(join(directory, "cursor.txt")));
      backEnd = programs[1]();
      const token = await until("the shop to open", () =>
        fetch(`${shop}/chat-token`).then(
          reply => reply.text(),
          () => "",
        ),
      );
      const reply = await fetch(`${node.http}/api/v1/conversations/a:order-1234/messages`, {
        headers: { authorization: `Bearer ${token}` },
      });
      const { messages } = await reply.json();
      assert.deepEqual(
        messages.map(({ from, body }) => [from, body.text]),
        [["shop", "Your parcel has left."]],
      );
      const lines = createInterface(events.stdout)[Symbol.asyncIterator]();
      assert.equal((await lines.next()).value, "a:order-1234: shop: Your parcel has left.");
    } finally {
      events.kill();
      backEnd?.kill();
      await node.remove();
    }
  });
});
