// Tests the server settings in /admin.

import assert from "node:assert/strict";
import { it } from "node:test";

import { Person } from "../support/person.mjs";
import { checkScreen } from "../support/screens.mjs";
import { LIMIT_MS, withNode } from "../support/with_node.mjs";

const limit = { timeout: LIMIT_MS };

withNode(
  "the settings tab",
  scene => {
    let page;
    const button = name => page.getByRole("button", { name, exact: true });
    const shows = text => page.getByText(text).waitFor();

    it("changes a setting, unless a command-line option overrides it", limit, async () => {
      const olga = await Person.arrive(scene.browser, await scene.node.setupLink(), "olga.berg");
      ({ page } = olga);
      await olga.createAccount("Olga Berg");
      await page.goto(`${scene.node.url}admin#settings`);
      await shows("Locked by the node option --invites.");
      assert.equal(await button("Change invites").count(), 0);
      await button("Change registration").click();
      await page.getByLabel("Value").selectOption("invite");
      await button("Save").click();
      await shows("registration: invite");
      await checkScreen(page, "admin_settings");
    });

    it("explains a bad value, and asks before it removes data", limit, async () => {
      await button("Change keep-messages").click();
      await page.getByLabel("Value").fill("6m");
      await button("Save").click();
      await shows("could be minutes or months");
      await page.getByLabel("Value").fill("180d");
      await button("Save").click();
      await shows("This deletes about 0 messages");
      await button("Remove").click();
      await shows("keep-messages: 180d");
    });

    it("accepts a key file", limit, async () => {
      await button("Change jwt-issuer").click();
      await page.getByLabel("Value").fill("issuer=shop,secret=FILE");
      await page
        .getByLabel("File for secret=")
        .setInputFiles({ name: "secret", mimeType: "text/plain", buffer: Buffer.alloc(32, 200) });
      await checkScreen(page, "admin_setting_file");
      await button("Save").click();
      await shows("jwt-issuer: issuer=shop,secret=FILE");
    });
  },
  ["--invites", "members"],
);
