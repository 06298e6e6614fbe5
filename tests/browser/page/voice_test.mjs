// Tests voice messages, with Chromium's fake microphone.

import assert from "node:assert/strict";
import { after, it } from "node:test";

import { button, withClub } from "../support/club.mjs";
import { checkScreen } from "../support/screens.mjs";
import { Site } from "../support/site.mjs";
import { User } from "../support/user.mjs";

const site = await Site.start();

/** Runs in the browser. Remembers the tracks of the microphone. */
function watchMicrophone() {
  // With a time slice, Chromium omits the duration, as its older versions always do.
  const { start } = MediaRecorder.prototype;
  MediaRecorder.prototype.start = function () {
    start.call(this, 200);
  };
  const open = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
  window.tracks = [];
  navigator.mediaDevices.getUserMedia = async constraints => {
    await window.permissionPrompt;
    const stream = await open(constraints);
    tracks.push(...stream.getTracks());
    return stream;
  };
}

const isReleased = (page, count) =>
  page.waitForFunction(n => tracks.length === n && tracks.every(({ readyState }) => readyState === "ended"), count);

async function recordOneSecond(page) {
  await button(page, "Record a voice message").dblclick();
  await page.getByRole("timer").filter({ hasNotText: "0:00 /", hasText: "/ 5:00" }).waitFor();
}

async function assertPlays(player) {
  const duration = await player.evaluate(async audio => {
    await audio.play();
    audio.pause();
    return audio.duration;
  });
  assert.ok(duration > 0.5 && duration < 300, `the duration is ${duration}`);
}

withClub("voice messages", ["--allow-origin", site.origin], club => {
  after(() => site.stop());
  let count = 0;

  async function visit() {
    const [title, other] = [`Band ${++count}`, `Other ${count}`];
    const conv = await club.group("ann", title, ["ben"]);
    await club.group("ann", other);
    const ann = await club.visit("ann");
    await ann.open(title);
    await ann.page.evaluate(watchMicrophone);
    return { ann, page: ann.page, conv, title, other };
  }

  it("a recording stays in its draft when the user leaves, plays there, and plays inline once sent", async () => {
    const { ann, page, conv, title, other } = await visit();
    await recordOneSecond(page);
    await page.locator("#composer").fill("Listen");
    await page.keyboard.press("Enter");
    assert.equal(await page.locator("#composer").inputValue(), "Listen");
    await page.locator("#composer").fill("");
    await checkScreen(page, "voice-recording");
    await ann.open(other);
    await isReleased(page, 1);
    await page.locator(".recording").waitFor({ state: "detached" });
    assert.equal(await page.locator(".attachment").count(), 0);

    await ann.open(title);
    await assertPlays(page.locator(".tray audio"));
    assert.equal(await page.getByLabel("Original").count(), 0);
    await checkScreen(page, "voice-draft");
    await button(page, "Send").click();
    await assertPlays(page.locator(".stored audio[src]"));
    await checkScreen(page, "voice-message");
    assert.doesNotMatch(await ann.row(title).innerText(), /Voice message\./);
    assert.equal(await page.locator(".stored .file-card").isVisible(), false);
    await page.locator(".stored audio").dispatchEvent("error");
    await page.locator(".stored .file-card").waitFor();
    const [file] = (await club.ask("ben", "msg.history", { conv })).messages.at(-1).files;
    assert.match(`${file.name} ${file.type}`, /^Voice message\.\w+ audio\//);
  });

  it("the microphone is released on Discard, after a late permission, at the limit and on logout", async () => {
    const { ann, page, title, other } = await visit();
    const start = async () => {
      await button(page, "Record a voice message").click();
      await page.locator(".recording .live").waitFor();
    };
    await recordOneSecond(page);
    await button(page, "Discard recording").click();
    await isReleased(page, 1);

    await page.evaluate(() => void (window.permissionPrompt = new Promise(resolve => (window.allow = resolve))));
    await button(page, "Record a voice message").click();
    await page.getByText("Waiting for the microphone…").waitFor();
    await ann.open(other);
    await page.evaluate(() => allow());
    await isReleased(page, 2);
    await ann.open(title);
    assert.equal(await page.locator(".attachment").count(), 0);

    await recordOneSecond(page);
    await page.evaluate(() => {
      const now = performance.now.bind(performance);
      performance.now = () => now() + 5 * 60_000;
    });
    await isReleased(page, 3);
    await page.locator(".tray audio").waitFor();

    await start();
    await ann.choose("Log out");
    await isReleased(page, 4);
  });

  it("the web client says why it cannot record", async () => {
    await club.group("zola", "Choir");
    const zola = await club.visit("zola");
    const { page } = zola;
    await zola.open("Choir");
    const failWith = name => {
      navigator.mediaDevices.getUserMedia = () => Promise.reject(new DOMException("", name));
    };
    for (const [text, script, argument] of [
      ["The microphone is blocked.", failWith, "NotAllowedError"],
      ["No microphone was found.", failWith, "NotFoundError"],
      ["The microphone is unavailable.", failWith, "NotReadableError"],
      ["This browser cannot record", () => delete window.MediaRecorder],
      ["need an HTTPS connection", () => void Object.defineProperty(window, "isSecureContext", { value: false })],
    ]) {
      await page.evaluate(script, argument);
      await button(page, "Record a voice message").click();
      await page.locator(".toast", { hasText: text }).waitFor();
      assert.equal(await page.locator(".recording").count(), 0);
    }
  });

  it("the embedded chat may use the microphone", async () => {
    const conv = await club.group("zola", "Support");
    site.html = `<!doctype html><script type="module" src="${club.base}/element.js"></script>
      <caucus-chat server="${club.base}" user="zola" conv="${conv}"></caucus-chat>
      <script>document.querySelector("caucus-chat").getToken = () => "${club.sessions.zola.token}"</script>`;
    const visitor = await User.arrive(club.browser, site.origin, "zola");
    const frame = visitor.page.frameLocator("iframe");
    await button(frame, "Record a voice message").click();
    await frame.locator(".recording .live").waitFor();
    await visitor.leave();
  });
});
