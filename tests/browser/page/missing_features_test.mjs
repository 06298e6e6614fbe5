// Tests that a missing or blocked browser feature causes a fallback or a message, never an exception.

import { it } from "node:test";

import { chooseFiles, LOADED } from "../support/files.mjs";
import { GroupScene } from "../support/group_scene.mjs";
import { User, PHONE } from "../support/user.mjs";
import { checkScreen } from "../support/screens.mjs";
import { withNode } from "../support/with_node.mjs";

/** Runs in the browser. Removes the APIs that need HTTPS, can be disabled, or are newer than web/browser/baseline.js. */
function removeOptionalFeatures() {
  for (const [owner, names] of [
    [window, "indexedDB caches AudioContext createImageBitmap OffscreenCanvas BroadcastChannel requestIdleCallback"],
    [window, "Notification PushManager visualViewport"],
    [
      Navigator.prototype,
      "serviceWorker locks clipboard storage permissions userAgentData setAppBadge clearAppBadge vibrate",
    ],
    [Crypto.prototype, "subtle randomUUID"],
    [Iterator.prototype, "map filter find some every flatMap forEach reduce take toArray"],
    [Set.prototype, "union intersection difference"],
    [Intl, "Segmenter DurationFormat"],
    [Object, "groupBy"],
    [Map, "groupBy"],
    [Promise, "withResolvers try"],
    [AbortSignal, "any"],
    [URL, "parse"],
  ])
    for (const name of names.split(" ")) delete owner[name];
  for (const name of ["localStorage", "sessionStorage"])
    Object.defineProperty(window, name, {
      get() {
        throw new DOMException("Access is denied.", "SecurityError");
      },
    });
}

/** Runs in the browser. The APIs exist, but fail. */
function breakOptionalFeatures() {
  function reject() {
    throw new DOMException("The quota has been exceeded.", "QuotaExceededError");
  }
  Storage.prototype.setItem = IDBObjectStore.prototype.put = window.AudioContext = reject;
  for (const name of ["register", "getRegistration"]) navigator.serviceWorker[name] = async () => reject();
  navigator.locks.request = navigator.clipboard.writeText = async () => reject();
  CanvasRenderingContext2D.prototype.getImageData = () => ({ data: new Uint8ClampedArray(64).fill(255) });
}

withNode("missing browser features", scene => {
  for (const [state, script] of Object.entries({ absent: removeOptionalFeatures, failing: breakOptionalFeatures }))
    it(`the chat works when optional features are ${state}`, async () => {
      const group = await GroupScene.found(scene);
      await group.say("ben", "```\nmake test\n```");
      const before = page => page.addInitScript(script);
      const anna = await User.arrive(scene.browser, group.linkTo(), group.session.user, { before });
      const { page } = anna;
      await anna.logIn();
      await page.getByText("Closing this page logs you out").waitFor({ state: "attached" });
      await page.locator(".bubble pre").hover();
      await page.getByRole("button", { name: "Copy code" }).click();

      const buffer = await page.locator(".chat-title").screenshot();
      await chooseFiles(page, [{ name: "title.png", mimeType: "image/png", buffer }]);
      await page.getByText("Choose “Original” to send it unchanged.").waitFor();
      await page.getByLabel("Original, with location").check();
      await anna.write("It works :tada:");
      await page.locator(`.stored ${LOADED}`).waitFor();

      await anna.choose("Settings");
      await page.getByLabel("Language").selectOption("de");
      await page.getByText("Allow cookies and site data").waitFor({ state: "attached" });
      await anna.choose("Log out");
      await page.getByLabel("Username").waitFor();
      await anna.leave();
      await group.close();
    });

  it("an old browser, or one without JavaScript, shows the requirements", async () => {
    const before = page => page.addInitScript(() => delete HTMLElement.prototype.showPopover);
    for (const options of [{ before }, { javaScriptEnabled: false }]) {
      const anna = await User.arrive(scene.browser, scene.node.url, "anna", { viewport: PHONE, ...options });
      await anna.page.getByText("Loading…").waitFor({ state: "hidden" });
      await anna.page.getByText("Caucus needs JavaScript and a recent browser").waitFor();
      if (options.before) await checkScreen(anna.page, "old_browser");
      await anna.leave();
    }
  });
});
