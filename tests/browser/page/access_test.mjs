// Tests the browser's columns of the table "When access ends" in SECURITY.md.

import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";

import { endings } from "../../process/access/endings.mjs";
import { expiryOf, hour, Scene } from "../../process/access/scene.mjs";
import { rows } from "../../process/access/table.mjs";
import { longMs, within } from "../../process/lib/wait.mjs";
import { waitUntilStored } from "../support/storage.mjs";
import { launchBrowser, User } from "../support/user.mjs";
import { LIMIT_MS, storeSessionOnce } from "../support/with_node.mjs";

let browser;

/** Opens the web client, and waits until it has cached `text`. `goesOffline` then disconnects it for good. */
async function arrive(scene, account, text, { goesOffline = false } = {}) {
  const sockets = [];
  let isCut = false;
  const before = async page => {
    await page.addInitScript(storeSessionOnce, account);
    if (!goesOffline) return;
    await page.clock.install();
    await page.routeWebSocket(/ws/, socket =>
      isCut ? socket.close() : sockets.push(socket, socket.connectToServer()),
    );
  };
  const user = await User.arrive(browser, scene.node.url, account.user, { before });
  scene.defer(() => user.context.close());
  await expectCached(user, text);
  if (goesOffline) {
    isCut = true;
    await user.page.route("**/api/**", route => route.abort());
    for (const socket of sockets) await socket.close();
    await user.page.locator('.banner[data-state="online"]').waitFor({ state: "detached" });
  }
  return user;
}

async function expectCached({ page }, text) {
  await page.getByText(text).first().waitFor();
  await waitUntilStored(page, text);
}

async function expectErased({ page, faults }, text) {
  await page.getByText(text).first().waitFor({ state: "detached" });
  await within(longMs, "the cache to be erased", waitUntilStored(page, text, false));
  assert.deepEqual(faults, []);
}

/** Sets the browser's clock, and lets the web client check its session. */
async function wakeAt({ page }, time) {
  await page.clock.setSystemTime(time);
  await page.clock.fastForward(10_000);
}

async function begin(t, event) {
  const scene = await Scene.start(t);
  const ending = await endings[event](scene);
  await scene.createGroup(ending.account);
  return { ...ending, scene, text: await scene.publish() };
}

describe("the cache is erased when access ends", () => {
  before(async () => {
    browser = await launchBrowser();
  });
  after(() => browser?.close());

  // An offline browser learns nothing of the event, so rows differ only in their session's lifetime.
  const testedLifetimes = new Set();

  for (const { event, bounds } of rows.filter(row => row.bounds["Online browser"] !== "no cache"))
    it(event, { timeout: LIMIT_MS }, async t => {
      const { scene, account, end, text } = await begin(t, event);
      const expiry = expiryOf(account);
      const lifetime = Math.round((expiry - scene.now()) / hour);
      const offline = testedLifetimes.has(lifetime) ? null : await arrive(scene, account, text, { goesOffline: true });
      testedLifetimes.add(lifetime);
      const online = await arrive(scene, account, text);

      await end();
      if (bounds["Online browser"] === "expiry") scene.advanceTo(expiry);
      // An idle connection's expiry timer does not follow the simulated clock.
      if (scene.now() >= expiry) await scene.publish();
      await expectErased(online, text);

      if (!offline) return;
      await wakeAt(offline, expiry - hour / 2);
      await expectCached(offline, text);
      await wakeAt(offline, expiry + 60_000); // the browser only estimates the node's time
      await expectErased(offline, text);
    });

  it("a web client that starts offline after its session has expired", { timeout: LIMIT_MS }, async t => {
    const { scene, account, text } = await begin(t, "A session expires");
    const user = await arrive(scene, account, text, { goesOffline: true });
    await user.page.goto("about:blank");
    await user.page.clock.setSystemTime(expiryOf(account) + 60_000);
    await user.page.goto(scene.node.url);
    await user.page.getByLabel("Username").waitFor();
    await expectErased(user, text);
  });

  it("a web client that starts at a reset link after its session was revoked", { timeout: LIMIT_MS }, async t => {
    const { scene, account, end, text } = await begin(t, "Logout");
    const user = await arrive(scene, account, text);
    await user.page.goto("about:blank");
    await end();
    const { code } = await scene.operate("POST", `users/${account.user}/reset`);
    await user.page.goto(`${scene.node.url}#reset=${code}`);
    await expectErased(user, text);
  });
});
