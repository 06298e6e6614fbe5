// Tests examples/assistant in the web client and in an iframe, with a real node and a fake language
// model.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { copyFile, mkdir, symlink } from "node:fs/promises";
import { createServer } from "node:http";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { after, it } from "node:test";
import { fileURLToPath } from "node:url";

import { addKey } from "../../process/lib/back_end.mjs";
import { until } from "../../process/lib/wait.mjs";
import { button, withClub } from "../support/club.mjs";
import { checkScreen } from "../support/screens.mjs";
import { Site } from "../support/site.mjs";

const here = path => fileURLToPath(new URL(path, import.meta.url));
const site = await Site.start();

/** Starts the assistant. Returns the fake model server, and `restart(env)`, which kills the
 * assistant and starts it again. */
async function startAssistant(t, { base, node }, user = "assistant") {
  const model = createServer().listen(0, "127.0.0.1");
  await once(model, "listening");
  const directory = join(node.data, `example-${user}`);
  await mkdir(join(directory, "node_modules"), { recursive: true });
  await copyFile(here("../../../examples/assistant/assistant.mjs"), join(directory, "assistant.mjs"));
  await symlink(here("../../../clients/javascript"), join(directory, "node_modules/caucus-chat"));
  const key = await addKey(node, user, "member");
  const start = env =>
    spawn(process.execPath, ["assistant.mjs"], {
      cwd: directory,
      env: {
        ...process.env,
        CAUCUS_URL: base,
        OPENAI_BASE_URL: `http://127.0.0.1:${model.address().port}`,
        CAUCUS_KEY: key,
        CAUCUS_USERS: "ann",
        ...env,
      },
    });
  let assistant = start();
  t.after(() => {
    assistant.kill();
    model.close();
  });
  await until("the assistant to connect", () => assistant.stdout.read()?.includes("online"));
  return {
    model,
    async restart(env) {
      assistant.kill("SIGKILL");
      await once(assistant, "exit");
      assistant = start(env);
    },
  };
}

/** Calls `cause`, waits for the resulting request to the fake model, and returns a handle for
 * writing the response. */
async function takeRequest(model, cause, lastMessage) {
  const [[request, response]] = await Promise.all([once(model, "request"), cause()]);
  assert.deepEqual((await json(request)).messages.at(-1), lastMessage);
  return {
    response,
    write: content => response.write(`data: ${JSON.stringify({ choices: [{ delta: { content } }] })}\r\n\r\n`),
  };
}

/** Sends a question as Ann, and returns a handle for writing the fake model's response. */
function ask(club, model, conv, text) {
  return takeRequest(model, () => club.say("ann", conv, text), { role: "user", content: text });
}

async function openFrame(club, page, conv) {
  site.html = `<script>onmessage = ({ source, data }) => data.caucus === "ready" &&
    source.postMessage({ caucus: "token", token: "${club.sessions.ann.token}" }, "*")</script>
    <iframe height=500 src="${club.base}/embed.html#conv=${conv}"></iframe>`;
  await page.goto(site.origin);
  return page.frameLocator("iframe");
}

const shows = (within, text) => within.locator(".message", { hasText: text }).waitFor();

withClub("the assistant", ["--allow-origin", site?.origin], club => {
  after(() => site.stop());

  it("keeps streaming across a node crash, also to a late reader, until a user stops it", async t => {
    const { model } = await startAssistant(t, club);
    const { conv } = await club.ask("ann", "conv.create", { kind: "direct", members: ["assistant"] });
    const { page } = await club.visit("ann", `#/c/${conv}`);
    const first = await ask(club, model, conv, "Which tea?");
    first.write("Try **Sen");
    await shows(page, "Try **Sen");
    await club.node.kill();
    first.write("cha** 🍵");
    await club.node.up();
    await shows(page, "Try Sencha 🍵");
    first.response.end("data: [DONE]\n\n");
    await page.locator("[aria-live]", { hasText: "Try Sencha 🍵" }).waitFor();

    const second = await ask(club, model, conv, "How hot?");
    second.write("About");
    second.response.end('data: {"error": {"message": "overloaded"}}\n\n');
    await shows(page, "About(interrupted)");

    const third = await ask(club, model, conv, "And how long?");
    third.write("One minute,");
    await shows(page, "One minute,");
    await checkScreen(page, "stream");
    const frame = await openFrame(club, page, conv);
    await button(frame, "Stop").focus();
    third.write(" or two");
    await shows(frame, "One minute, or two");
    await page.keyboard.press("Enter");
    await shows(frame, "or two(stopped)");
    assert.equal(await button(frame, "Stop").count(), 0);
    await until("the assistant to hang up", () => {
      third.write(" more");
      return third.response.destroyed;
    });
  });

  it("deletes its answers only after an approval, which survives its restart", async t => {
    const { model, restart } = await startAssistant(t, club, "tidy");
    const { conv } = await club.ask("ann", "conv.create", { kind: "direct", members: ["tidy"] });
    const { page } = await club.visit("ann");
    const frame = await openFrame(club, page, conv);
    const response = await ask(club, model, conv, "Which tea?");
    response.write("Assam.");
    response.response.end("data: [DONE]\n\n");
    await club.say("ann", conv, "clean up");
    await button(frame, "Delete them").waitFor();
    await shows(frame, "Assam.");
    await until("the answer to end", async () => (await button(frame, "Stop").count()) === 0);
    await restart();
    await button(frame, "Delete them").click();
    await shows(frame, "You chose “Delete them”.");
    await frame.getByText("Assam.").first().waitFor({ state: "detached" });
    assert.equal(await button(frame, "Delete them").count(), 1);
  });

  it("continues or replaces its answer after it was killed", async t => {
    const { model, restart } = await startAssistant(t, club, "helper");
    const { conv } = await club.ask("ann", "conv.create", { kind: "direct", members: ["helper"] });
    const responsesAre = expected =>
      until(
        expected,
        async () =>
          expected ===
          (await club.ask("ann", "msg.history", { conv })).messages
            .filter(({ from, body }) => from === "helper" && body)
            .map(({ body, stream }) => `${body.text} (${stream})`)
            .join(),
      );
    (await ask(club, model, conv, "Which tea?")).write("🍵 Sen");
    await responsesAre("🍵 Sen (open)");

    const continued = await takeRequest(model, () => restart({ RESUME: "continue" }), {
      role: "assistant",
      content: "🍵 Sen",
    });
    continued.write("cha, or");
    await responsesAre("🍵 Sencha, or (open)");

    const replaced = await takeRequest(model, restart, { role: "user", content: "Which tea?" });
    replaced.write("Assam.");
    replaced.response.end("data: [DONE]\n\n");
    await responsesAre("Assam. (done)");
  });
});
