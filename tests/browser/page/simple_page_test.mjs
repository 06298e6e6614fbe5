// Tests the web client against caucus-redis: two users chat, and unsupported features are hidden.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Redis, startSimple } from "../../process/lib/redis.mjs";
import { chromiumIsHere, launchBrowser, pairByForms } from "../support/user.mjs";

test("the web client works on caucus-redis, and shows only supported features", {
  skip: chromiumIsHere() ? false : "needs Chromium",
}, async t => {
  const browser = await launchBrowser();
  t.after(() => browser.close());
  const redis = await Redis.start();
  t.after(() => redis.remove());
  const node = await startSimple(redis);
  t.after(() => node.remove());
  const [ann, bob] = await pairByForms(browser, `${node.http}/`, "ann", "bob");
  await ann.write("Hello Bob!");
  await bob.sees("Hello Bob!");
  await bob.write("Hello Ann!");
  await ann.sees("Hello Ann!");
  await bob.page.reload();
  await bob.sees("Hello Ann!");
  await bob.choose("Settings");
  await bob.page.getByLabel("Sound").waitFor();
  assert.deepEqual(await bob.page.locator(".settings-body button").allTextContents(), ["Keyboard shortcuts"]);
  await ann.leave();
  await bob.leave();
});
