// Runs the examples in docs/guides/embed.md unmodified: the API key, the JavaScript backend, event
// feed, webhooks and streaming, and the host page in Chromium.
// tests/process/clients/clients_test.mjs runs the Python examples.

import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { after, before, describe, it } from "node:test";
import { fileURLToPath } from "node:url";

import { CaucusServer } from "../../../clients/javascript/server.js";
import { Node, binary, freePort } from "../../process/lib/node.mjs";
import { launchBrowser, User } from "../support/user.mjs";
import { LIMIT_MS } from "../support/with_node.mjs";

const here = path => fileURLToPath(new URL(path, import.meta.url));
const GUIDE = readFileSync(here("../../../docs/guides/embed.md"), "utf8");

describe("docs/guides/embed.md", { timeout: LIMIT_MS }, () => {
  const directory = mkdtempSync(join(tmpdir(), "caucus-guide-"));
  const programs = [];
  const secrets = {}; // the guide's environment variables
  let port; // the port of the example shop
  let hookPort;
  let checkPort;
  let node;
  let browser;

  /** Replaces the ports of the guide by those of this test. */
  const hereAndNow = text =>
    text.replace(/8080|300[012]/g, old => ({ 8080: node.port, 3000: port, 3001: hookPort, 3002: checkPort })[old]);

  /** Runs the guide's command that sets the environment variable `name`. */
  function set(name) {
    const [, command] = new RegExp(`export ${name}=.*caucus (admin [^)]*)`).exec(GUIDE);
    secrets[name] = execFileSync(
      join(dirname(binary), "caucus"),
      [...hereAndNow(command).split(" "), "--data", node.data, "--url", `http://127.0.0.1:${node.port}`],
      { encoding: "utf8" },
    ).trim();
  }

  /** Extracts the file `name` from the guide and writes it to disk. */
  function write(name) {
    const [, text] = new RegExp(`\`\`\`\\w+\n((?://|<!--) ${name}.*?)\`\`\``, "s").exec(GUIDE);
    writeFileSync(join(directory, name), hereAndNow(text));
  }

  /** Starts an example script from the guide, and returns its output lines. */
  function run(name) {
    write(name);
    const program = spawn(process.execPath, [name], {
      cwd: directory,
      stdio: ["ignore", "pipe", "inherit"],
      env: { ...process.env, ...secrets },
    });
    programs.push(program);
    return createInterface(program.stdout)[Symbol.asyncIterator]();
  }

  /** Opens the conversation about the order in Ann's inbox. */
  async function visit() {
    const ann = await User.arrive(browser, `http://localhost:${port}/chat.html`, "ann");
    const chat = ann.page.frameLocator("iframe");
    await chat.getByRole("link", { name: "Order 1234" }).click();
    const texts = chat.locator(".bubble .text");
    await texts.first().waitFor();
    const say = async text => {
      await chat.locator("#composer").fill(text);
      await chat.locator("#composer").press("Enter");
    };
    return { ann, chat, texts, say };
  }

  const until = async probe => {
    while (!(await probe())) await new Promise(resolve => setTimeout(resolve, 50));
  };

  before(async () => {
    port = await freePort();
    hookPort = await freePort();
    checkPort = await freePort();
    node = await Node.start({ args: ["--allow-origin", `http://localhost:${port}`, "--webhook-private"] });
    browser = await launchBrowser();
    mkdirSync(join(directory, "node_modules"));
    symlinkSync(here("../../../clients/javascript"), join(directory, "node_modules/caucus-chat"));
    set("CAUCUS_KEY");
    set("HOOK_SECRET");
  });
  after(async () => {
    for (const program of programs) program.kill();
    await browser?.close();
    await node?.remove();
    rmSync(directory, { recursive: true });
  });

  it("results in a page with chat, and a backend that receives its events", async () => {
    const heard = run("events.mjs");
    const hooked = run("hook.mjs");
    await until(() => {
      try {
        return readFileSync(join(directory, "cursor.txt"), "utf8");
      } catch {
        return false; // the feed reader has not started yet
      }
    });
    write("chat.html");
    run("shop.mjs");
    const pageUrl = `http://localhost:${port}/chat.html`;
    await until(() =>
      fetch(pageUrl).then(
        ({ ok }) => ok,
        () => false,
      ),
    );
    const { ann, texts, say } = await visit();
    await texts.getByText("Your parcel has left.").waitFor();
    await ann.page.waitForFunction(() => document.title === "0 unread");
    await say("Thank you!");
    await texts.getByText("Thank you!").waitFor();
    for (const line of ["shop: Your parcel has left.", "ann: Thank you!"])
      for (const lines of [heard, hooked]) assert.equal((await lines.next()).value, `a:order-1234: ${line}`);
    await ann.leave();
  });

  it("has a page that shows the messages after 300 edits of one", async () => {
    const shop = new CaucusServer({ url: `http://127.0.0.1:${node.port}`, key: secrets.CAUCUS_KEY });
    for (let i = 1; i <= 300; ++i)
      await shop.command("msg.edit", { conv: "a:order-1234", seq: 1, body: { text: `${i} km to go` } });
    const { ann, texts } = await visit();
    await texts.nth(1).waitFor();
    assert.deepEqual(await texts.allTextContents(), ["300 km to go", "Thank you!"]);
    await ann.leave();
  });

  it("has a moderation webhook that rejects a message, and a streamed reply", async () => {
    set("CHECK_SECRET");
    assert.equal((await run("check.mjs").next()).value, "checking");
    const { ann, chat, texts, say } = await visit();
    await say("Your IBAN?");
    await chat.getByText("Please pay through the shop").waitFor();
    assert.equal((await run("answer.mjs").next()).value, "done");
    await texts.getByText("It arrives on Friday.").waitFor();
    await ann.leave();
  });
});
