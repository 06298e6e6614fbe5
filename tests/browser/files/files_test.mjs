// Tests images and files, in Chromium with a real node.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { it } from "node:test";

import { CaucusServer } from "../../../clients/javascript/server.js";
import { button, withClub } from "../support/club.mjs";
import { chooseFiles, giveFile, LOADED, makePhoto, makeSound, makeVideo, SECRET } from "../support/files.mjs";
import { checkScreen } from "../support/screens.mjs";

const pdf = (name, size) => ({ name, mimeType: "application/pdf", buffer: Buffer.alloc(size, name) });

const readImage = name => readFile(new URL(`images/${name}`, import.meta.url));

/** Delays matching requests. Returns a function that releases them. */
async function hold(page, url, isHeld = () => true) {
  let release;
  const released = new Promise(resolve => {
    release = resolve;
  });
  await page.route(url, async route => {
    if (isHeld(route.request())) await released;
    await route.continue();
  });
  return release;
}

withClub("files", ["--max-file", "2MB"], club => {
  const benOverHttp = () => new CaucusServer({ url: club.base, key: club.sessions.ben.token });

  async function openGroup({ owner = "ann", member = "ben", title = "Hiking" } = {}) {
    const conv = await club.group(owner, title, [member], true);
    const ann = await club.visit("ann", `#/c/${encodeURIComponent(conv)}`);
    await ann.page.locator("#composer").waitFor();
    return { conv, ann, page: ann.page };
  }

  /** Fetches the first attachment of the latest message as Ben. */
  async function receive(conv) {
    const {
      seq,
      files: [file],
    } = (await benOverHttp().history(conv)).messages.at(-1);
    const {
      links: [{ url }],
    } = await benOverHttp().fileLinks([file.id]);
    return { ...file, seq, bytes: Buffer.from(await (await fetch(url)).arrayBuffer()) };
  }

  it("a former member deletes a file under Your files", async () => {
    const { conv, ann, page } = await openGroup({ owner: "ben", member: "ann" });
    await page.locator("input[type=file][multiple]").first().setInputFiles(pdf("route.pdf", 2000));
    await ann.write("");
    await page.locator(".tick.sent").waitFor();
    const { id } = await receive(conv);
    const row = page.getByRole("dialog").locator("li", { hasText: "route.pdf" });
    await ann.chooseSetting("Your files");
    await button(row, "Show").click();
    await club.ask("ann", "conv.leave", { conv });
    await ann.row("Hiking").waitFor({ state: "detached" });
    await ann.chooseSetting("Your files");
    await row.waitFor();
    await checkScreen(page, "own_files");
    await button(row, "Delete").click();
    await button(page.locator("dialog.ask"), "Delete").click();
    await page.getByText("You have no files.").waitFor();
    assert.deepEqual((await benOverHttp().fileLinks([id])).links, []);
  });

  it("requests a file's URL without waiting for its message's acknowledgement", async () => {
    const conv = await club.group("ann", "Links", ["ben"], true);
    const ann = await club.visit("ann", `#/c/${encodeURIComponent(conv)}`);
    const frames = [];
    ann.page.on("websocket", socket => socket.on("framesent", ({ payload }) => frames.push(payload)));
    await ann.page.reload();
    await ann.page.locator("#composer").waitFor();
    await chooseFiles(ann.page, [pdf("map.pdf", 99)]);
    await ann.write("");
    await ann.page.locator("a.file-card[href]").waitFor();
    assert.match(
      frames.find(frame => frame.includes('"file.link"')),
      /"msg\.send"/,
    );
  });

  it("a pasted photo has its dimensions at once, and keeps EXIF data only if sent as an original", async () => {
    const { conv, ann, page } = await openGroup();
    const photo = await makePhoto(page, "tower.jpg", { orientation: 6 });
    const release = await hold(page, "**/api/v1/files/*");
    await giveFile(page.locator("#composer"), "paste", photo);
    await ann.write("");
    await page.locator(".tick.sent").waitFor();
    const picture = page.locator(".stored .picture");
    const look = () =>
      picture.evaluate(node => [
        node.offsetWidth,
        node.offsetHeight,
        getComputedStyle(node).backgroundImage.slice(0, 9),
      ]);
    assert.deepEqual(await look(), [213, 320, 'url("data']);
    release();
    await picture.locator(LOADED).waitFor();
    assert.deepEqual(await look(), [213, 320, 'url("data']);
    await ann.row("You: Image").waitFor();
    const { width, height, bytes } = await receive(conv);
    assert.deepEqual([width, height, bytes.includes(SECRET)], [600, 900, false]);

    await giveFile(page.locator(".scroller"), "drop", photo);
    await chooseFiles(page, [{ ...pdf("phone.heic", 99), mimeType: "image/heic" }]);
    await page.getByText("camera data cannot be removed").waitFor();
    await page.getByLabel("Original").check();
    await ann.write("as it is");
    await ann.seesTick("as it is", "sent");
    assert.deepEqual((await receive(conv)).bytes, photo.buffer);
  });

  it("an AVIF image without a thumbnail is not marked as broken", async () => {
    const { conv, page } = await openGroup();
    const image = new Blob([await readImage("animated.avif")], { type: "image/avif" });
    const file = await benOverHttp().upload(conv, image, { name: "animated.avif" });
    await benOverHttp().send(conv, { text: "look" }, { files: [file] });
    await page.locator(".picture .icon-eye").waitFor();
  });

  it("animated images keep their frames, but not their EXIF data", async () => {
    const { conv, ann, page } = await openGroup();
    for (const format of ["webp", "png", "avif"]) {
      const [name, mimeType] = [`animated.${format}`, `image/${format}`];
      await chooseFiles(page, [{ name, mimeType, buffer: await readImage(name) }]);
      await ann.write(format);
      await ann.seesTick(format, "sent");
      const { type, bytes } = await receive(conv);
      const frames = await page.evaluate(
        async ([type, bytes]) => {
          const decoder = new ImageDecoder({ type, data: new Uint8Array(bytes) });
          await decoder.decode({ frameIndex: 1 });
          return decoder.tracks.selectedTrack.frameCount;
        },
        [type, [...bytes]],
      );
      assert.deepEqual([type, frames, bytes.includes(SECRET)], [mimeType, 2, false]);
      await button(page, `Image: ${name}`).locator(LOADED).click();
      await page.locator(`.viewer ${LOADED}`).waitFor();
      await page.goBack();
    }
  });

  it("an image with too many pixels is not decoded, whatever its message claims", async () => {
    const { conv, page } = await openGroup();
    const ben = benOverHttp();
    const { id } = await ben.upload(conv, new Blob([await readImage("large.png")], { type: "image/gif" }));
    await ben.send(conv, {}, { files: [{ id, width: 8, height: 6 }] });
    await page.locator('.picture img[data-state="failed"]').waitFor();
  });

  it("a tile loads only the thumbnail, and the viewer zooms into the photo", async () => {
    const { conv, ann, page } = await openGroup();
    const widthIn = part => page.locator(`${part} ${LOADED}`).evaluate(img => img.naturalWidth);
    await chooseFiles(page, [await makePhoto(page, "wide.jpg", { size: [3000, 2000] })]);
    await ann.write("");
    assert.equal(await widthIn(".picture"), 801);
    assert.deepEqual(
      club.sent.flatMap(({ ids = [] }) => ids),
      [(await receive(conv)).thumbnail],
    );
    await page.locator(".picture").click();
    assert.equal(await widthIn(".viewer"), 3000);
    const stage = page.locator(".viewer-frame");
    for (const zoom of [
      () => button(page, "Zoom in").click(),
      () => page.keyboard.press("+"),
      () => page.mouse.wheel(0, -100),
      () => stage.dblclick(),
    ]) {
      await zoom();
      await stage.locator(".zoomed").waitFor();
      assert((await stage.locator("img").boundingBox()).width > page.viewportSize().width);
      await stage.dblclick();
      await stage.locator(".zoomed").waitFor({ state: "detached" });
    }
  });

  it("an upload shows its progress, can be cancelled, and holds up no message", async () => {
    const { ann, page } = await openGroup();
    const release = await hold(page, "**/api/v1/uploads/*", request => request.headers()["upload-offset"] > 0);
    await chooseFiles(page, [pdf("wrong.pdf", 300_000)]);
    await ann.write("the map");
    await page.waitForFunction(() => document.querySelector("progress")?.value > 0.4);
    const cancelled = page.waitForResponse(response => response.request().method() === "DELETE");
    await button(page, "Cancel").click();
    assert.equal((await cancelled).status(), 204);
    assert.equal(await page.locator("#composer").inputValue(), "the map");

    const map = pdf("Zürich.pdf", 300_000);
    await chooseFiles(page, [await makePhoto(page), map, pdf("huge.pdf", 2_200_000)]);
    await page.getByText("Too large. The limit is 2 MB.").waitFor();
    await ann.write("the map");
    await ann.write("meanwhile");
    await ann.seesExactly(["meanwhile"]);
    await checkScreen(page, "files-tray");
    await button(page, "Remove huge.pdf").click();
    release();
    await ann.seesExactly(["meanwhile", "the map"]);
    const [saved] = await Promise.all([
      page.waitForEvent("download"),
      page.getByRole("link", { name: "Zürich.pdf PDF · 293 KB" }).click(),
    ]);
    assert.deepEqual(await readFile(await saved.path()), map.buffer);
  });

  it("an upload shows that it is waiting while the file store is unavailable", async () => {
    const { ann, page } = await openGroup();
    let isAway = true;
    await page.route("**/api/v1/uploads/*", route => (isAway ? route.fulfill({ status: 503 }) : route.continue()));
    await chooseFiles(page, [pdf("map.pdf", 99)]);
    await ann.write("the map");
    await page.getByText("Waiting for the server").waitFor();
    isAway = false;
    await ann.seesExactly(["the map"]);
  });

  it("images open in the viewer until they are deleted, and a reaction does not interrupt playback", async () => {
    const { conv, page } = await openGroup();
    const ben = benOverHttp();
    const upload = async hue => ({
      preview: "AAAA",
      ...(await ben.upload(conv, new Blob([(await makePhoto(page, "", { hue })).buffer], { type: "image/jpeg" }), {
        name: `${hue}.jpg`,
      })),
    });
    await ben.send(conv, { text: "From the top" }, { files: await Promise.all([200, 20, 280].map(upload)) });
    const { seq } = await ben.send(conv, {}, { files: [await upload(330)] });
    await page.locator(LOADED).nth(3).waitFor();
    await button(page, "Image: 20.jpg").click();
    await page.goBack();
    await page.locator(".viewer").waitFor({ state: "detached" });
    await button(page, "Image: 20.jpg").click();
    await button(page, "Next image").click();
    await page.keyboard.press("ArrowRight");
    const viewer = page.getByRole("dialog", { name: "330.jpg" });
    await viewer.getByText("4 of 4").waitFor();
    await viewer.locator(LOADED).waitFor();
    await checkScreen(page, "files-viewer");
    await club.ask("ben", "msg.delete", { conv, seq });
    await viewer.waitFor({ state: "detached" });
    assert.equal(await page.locator(".picture").count(), 3);

    await chooseFiles(page, [await makeVideo(page), makeSound()]);
    await button(page, "Send").click();
    await page.locator("video[src]").evaluate(video => video.play());
    const sound = page.locator("audio[src]");
    await sound.evaluate(audio => Object.assign(audio, { currentTime: 2 }).play());
    await club.ask("ben", "msg.react", { conv, seq: (await receive(conv)).seq, reaction: "👍", on: true });
    await page.locator(".reaction").waitFor();
    assert.ok(await sound.evaluate(audio => audio.currentTime >= 2 && !audio.paused));
    await checkScreen(page, "files-messages");
  });

  it("an image shows in a quote, a thread, the pins and a report", async () => {
    const { conv, ann, page } = await openGroup();
    await chooseFiles(page, [await makePhoto(page)]);
    await ann.write("the view");
    await ann.seesTick("the view", "sent");
    const { seq } = await receive(conv);
    await club.say("ben", conv, "Nice", { reply_to: seq });
    await page.locator(`.quote ${LOADED}`).waitFor();
    await button(page, "1 reply").click();
    const thread = page.locator(".thread");
    await giveFile(thread, "drop", await makePhoto(page));
    await button(thread, "Send").click();
    await thread.locator(LOADED).nth(1).waitFor();
    await club.ask("ann", "msg.pin", { conv, seq });
    await page.locator(".pin-bar").click();
    await page.locator(`.pins ${LOADED}`).waitFor();

    await club.ask("ben", "msg.report", { conv, seq });
    const olga = await club.visit("olga", "admin");
    await olga.page.getByRole("link", { name: "Reports 1" }).click();
    await olga.page.getByText("Show image").click();
    await olga.page.locator(`.reported ${LOADED}`).waitFor();
    await checkScreen(olga.page, "files-report");
    await club.ask("ann", "msg.delete", { conv, seq });
    await page.waitForFunction(() => !document.querySelector(".quote img"));
  });

  it("users and groups get an avatar, which others see", async () => {
    // Public groups are listed by title, and the other tests' groups fill a whole page.
    const { conv, ann, page } = await openGroup({ title: "Alps" });
    await club.say("ann", conv, "hello");
    const ben = await club.visit("ben", `#/c/${encodeURIComponent(conv)}`);
    const faces = [".chat-face", ".side", ".row"].map(place => ben.page.locator(`${place} ${LOADED}`));
    await ann.openGroup("Settings");
    await chooseFiles(page, [await makePhoto(page)], "Upload photo");
    await ben.seesNotice("Ann Lee changed the group photo");
    assert.equal(await faces[0].evaluate(image => image.naturalWidth), 256);
    await checkScreen(page, "files-avatar");
    await ann.closeGroup();
    await ann.chooseSetting("Your profile");
    await chooseFiles(page, [await makePhoto(page)], "Upload photo");
    await faces[1].waitFor();
    await ben.page.reload();
    await Promise.all(faces.map(face => face.waitFor()));
    await ben.page.locator("#new-conversation").click();
    await ben.page.locator(`#new-dialog .group ${LOADED}`).waitFor();
    await button(page, "Remove photo").click();
    await club.ask("ann", "conv.update", { conv, avatar: "" });
    await Promise.all(faces.map(face => face.waitFor({ state: "detached" })));
  });
});

withClub("a server without files and search", ["--max-file", "0", "--search", "off"], club => {
  it("hides the attach button, and shows an explanation on paste or search", async () => {
    const conv = await club.group("ann", "Hiking");
    const { page } = await club.visit("ann", `#/c/${encodeURIComponent(conv)}`);
    await giveFile(page.locator("#composer"), "paste", pdf("map.pdf", 99));
    await page.getByText("File uploads are disabled.").waitFor();
    assert.equal(await button(page, "Attach files").count(), 0);
    await page.getByRole("searchbox", { name: "Search", exact: true }).fill("map");
    await page.getByText("Message search is disabled").waitFor();
  });
});
