// Tests that the web client works in a browser whose clock is wrong by days.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { it } from "node:test";

import { User } from "../support/user.mjs";
import { LIMIT_MS, withNode } from "../support/with_node.mjs";

const DAY_MS = 24 * 3600 * 1000;
const WEB = new URL("../../../web/", import.meta.url);

it("the web client reads the browser's clock only for drafts, idle detection, its push budget and a status's age", () => {
  const directories = readdirSync(WEB, { withFileTypes: true })
    .filter(entry => entry.isDirectory() && entry.name !== "node_modules")
    .map(({ name }) => `${name}/`);
  const readers = ["", ...directories]
    .flatMap(directory => readdirSync(new URL(directory, WEB)).map(name => directory + name))
    .filter(path => path.endsWith(".js") && /Date\.now|new Date\(\)/.test(readFileSync(new URL(path, WEB), "utf8")));
  // Only these files may read the device's clock. All others must use the server's time, `client.nodeTime()`.
  assert.deepEqual(readers, ["device.js", "push_worker.js", "state/written.js", "views/cluster.js"]);
});

withNode("a browser whose clock is wrong", scene => {
  for (const days of [8, -8])
    it(`by ${days} days stays logged in, and shows the node's times`, { timeout: LIMIT_MS }, async () => {
      const [anna, ben] = await scene.pair("anna", "ben");
      await ben.write("Hello");
      await anna.sees("Hello");
      await scene.leave(ben);
      const wrong = await User.arrive(scene.browser, anna.page.url(), anna.name, {
        before: page =>
          page.addInitScript(offset => {
            const { now } = Date;
            Date.now = () => now() + offset;
          }, days * DAY_MS),
      });
      await wrong.logIn();
      await wrong.page.reload();
      await wrong.connected();
      await wrong.sees("Hello");
      await wrong.page.getByText(/Last seen (just now|\d min ago)/).waitFor();
      // Accept "Yesterday" too, because midnight may pass during the test.
      await wrong.page
        .getByText(/^(Today|Yesterday)$/)
        .first()
        .waitFor();
      await scene.leave(anna, wrong);
    });
});
