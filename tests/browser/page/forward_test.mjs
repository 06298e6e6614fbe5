// Tests forwarding, in the JavaScript SDK and in the web client.

import assert from "node:assert/strict";
import { it } from "node:test";

import { CaucusClient, CaucusError, forward } from "../../../clients/javascript/caucus.js";
import { until } from "../../process/lib/wait.mjs";
import { button, withClub } from "../support/club.mjs";
import { chooseFiles, LOADED, makePhoto } from "../support/files.mjs";
import { checkScreen } from "../support/screens.mjs";

const GIF = new Blob(["GIF89a\x01\0\x01\0\0\0\0"], { type: "image/gif" });

withClub("forwarding", [], club => {
  const messagesOf = async (user, conv) =>
    (await club.ask(user, "msg.history", { conv })).messages.filter(({ body }) => body);
  const uploadsOf = async user => (await club.ask(user, "file.list")).files.map(({ id }) => id);

  /** Ann has a message in one group, and Ben can forward it to another. */
  async function prepare(t) {
    const [ann, ben] = ["ann", "ben"].map(
      user => new CaucusClient({ url: club.base, token: club.sessions[user].token }),
    );
    t.after(() => [ann, ben].forEach(client => client.close()));
    await Promise.all([ann.connect(), ben.connect()]);
    const source = await club.group("ann", "Source", ["ben", "zola"]);
    const target = await club.group("ben", "Target", ["zola"]);
    const file = await ann.upload(source, new Blob(["%PDF"], { type: "application/pdf" }), { name: "plan" });
    const thumbnail = (await ann.upload(source, GIF)).id;
    const options = {
      files: [{ ...file, thumbnail, width: 3, height: 2 }],
      reply_to: await club.say("zola", source, "Any news?"),
      actions: [{ id: "yes", label: "Yes" }],
    };
    await ann.send(source, { text: "@zola @here", price: 4 }, options);
    return { ben, source, target, original: (await messagesOf("ben", source)).at(-1) };
  }

  it("copies only the text and the files, which outlive their source", async t => {
    const { ben, source, target, original } = await prepare(t);
    await forward(ben, target, original);
    await club.ask("ann", "msg.delete", { conv: source, seq: original.seq });
    const [{ ev, conv, seq, id, ts, cid, files, ...rest }] = await messagesOf("zola", target);
    assert.deepEqual(rest, { from: "ben", body: { text: "@zola @here", forwarded: true } });
    const [[copy], [file]] = [files, original.files];
    assert.deepEqual(copy, { ...file, id: copy.id, thumbnail: copy.thumbnail });
    const uploads = await uploadsOf("ben");
    assert.ok(uploads.includes(copy.id) && uploads.includes(copy.thumbnail));
    const { links } = await club.ask("zola", "file.link", { ids: [copy.id] });
    assert.equal(await (await fetch(club.base + links[0].path)).text(), "%PDF");

    await until("the original's deletion", async () => !(await uploadsOf("ann")).includes(file.id));
    await assert.rejects(forward(ben, target, original), { code: "message_not_found" });
    await assert.rejects(forward(ben, target, { body: { price: 4 } }), { code: "bad_request" });
    await assert.rejects(forward(ben, target, { body: { text: "é".repeat(9000) } }), { code: "too_large" });
    for (const message of [{ body: null }, { files: null }, { files: ["id"] }, { files: [{}] }])
      await assert.rejects(forward(ben, target, message), /^TypeError: message\.\w+ must be/);
    const longest = { text: "x".repeat(16_370) };
    await forward(ben, target, { body: longest });
    assert.deepEqual((await messagesOf("ben", target)).at(-1).body, longest);
  });

  it("stores nothing twice on a retry, and deletes only the copies of a rejected message", async t => {
    const { ben, target, original } = await prepare(t);
    const loseResponse = async (...request) => {
      await CaucusClient.prototype.persist.apply(ben, request);
      throw CaucusError.disconnected();
    };
    t.mock.method(ben, "persist", loseResponse, { times: 1 });
    await assert.rejects(forward(ben, target, original, { cid: "once" }), { retry: true });
    const uploads = await uploadsOf("ben");
    await forward(ben, target, original, { cid: "once" });
    assert.equal((await messagesOf("ben", target)).length, 1);

    await club.say("ben", target, "Another message", { cid: "taken" });
    await assert.rejects(forward(ben, target, original, { cid: "taken" }), { code: "conflict" });
    await assert.rejects(forward(ben, target, { ...original, body: {} }, { cid: "once" }), { code: "conflict" });
    assert.deepEqual(await uploadsOf("ben"), uploads);
  });

  it("omits the marker without the permission `custom`", async t => {
    const { ben, target, original } = await prepare(t);
    const setCustom = custom => club.ask("olga", "user.put", { user: "ben", rights: { custom } });
    await setCustom(false);
    await until("the new permissions", () => !ben.rights.includes("custom"));
    await forward(ben, target, original);
    await setCustom(null);
    assert.deepEqual((await messagesOf("ben", target))[0].body, { text: "@zola @here" });
  });

  it("goes from the menu to Saved messages, a group or a person, but not where the user cannot post", async () => {
    await club.group("ann", "Holidays");
    const plans = await club.group("ben", "Plans", ["ann"]);
    await club.ask("ben", "conv.update", { conv: await club.group("ben", "News", ["ann"]), read_only: "members" });
    const ann = await club.visit("ann");
    const { page } = ann;
    await ann.open("Holidays");
    await chooseFiles(page, [await makePhoto(page)]);
    await ann.write("The view");
    await page.locator(`.stored ${LOADED}`).waitFor();
    const dialog = page.getByRole("dialog", { name: "Forward message" });
    async function choose(typed, name) {
      await ann.act("The view", "More");
      await page.getByRole("menuitem", { name: "Forward" }).click();
      await dialog.getByRole("textbox").fill(typed);
      await dialog.getByRole("radio", { name }).check();
    }
    async function confirm(title) {
      await button(dialog, "Forward").click();
      await page.locator(".toast", { hasText: new RegExp(`Forwarded to “.?${title}`) }).waitFor();
    }

    await choose("", "Plans");
    await dialog.getByText("hills.jpg").waitFor();
    await dialog.getByRole("textbox").fill("nobody");
    await dialog.getByText("Nothing found.").waitFor();
    await dialog.getByRole("textbox").fill("");
    assert.equal(await dialog.getByRole("radio", { checked: true }).count(), 0);
    await dialog.getByRole("radio", { name: "Plans" }).check();
    assert.equal(await dialog.getByRole("radio", { name: "News" }).count(), 0);
    await checkScreen(page, "forward-dialog");
    await confirm("Plans");
    assert.deepEqual(
      (await messagesOf("ben", plans)).map(({ files }) => files[0].name),
      ["hills.jpg"],
    );
    await choose("olg", "Olga Berg");
    await confirm("Olga Berg");
    assert.equal((await messagesOf("olga", "d:ann:olga"))[0].body.text, "The view");
    await choose("", "Saved messages");
    await confirm("Saved messages");
    await button(page.locator(".toast"), "Show").click();
    await page.locator(`.bubble:has(.forwarded) ${LOADED}`).waitFor();
    await checkScreen(page, "forward-message");
  });
});
