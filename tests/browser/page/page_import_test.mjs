// Tests that an imported user whose name has a capital letter can log in to the web client.

import assert from "node:assert/strict";
import { test } from "node:test";

import { Importer, redisOfCase } from "../../process/lib/importer.mjs";
import { password } from "../../process/lib/node.mjs";
import { chromiumIsHere, launchBrowser, User } from "../support/user.mjs";

test("redis-capital-name: Bob logs in with his old password", {
  skip: chromiumIsHere() ? false : "needs Chromium",
}, async () => {
  const redis = await redisOfCase("redis-capital-name");
  const importer = await Importer.start({ realHashes: true });
  const browser = await launchBrowser();
  try {
    const { code, text } = await importer.runRedis(redis, "--authors-as-members");
    assert.equal(code, 0, text);
    const bob = await User.arrive(browser, `${importer.node.http}/`, "Bob");
    await bob.logIn(password);
    await bob.open("1");
    await bob.sees("hello");
    await bob.leave();
  } finally {
    await browser.close();
    await importer.remove();
    await redis.remove();
  }
});
