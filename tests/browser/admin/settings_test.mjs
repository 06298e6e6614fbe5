// Tests the server settings in /admin.

import assert from "node:assert/strict";
import { it } from "node:test";

import { User } from "../support/user.mjs";
import { checkScreen } from "../support/screens.mjs";
import { LIMIT_MS, withNode } from "../support/with_node.mjs";

const limit = { timeout: LIMIT_MS };

withNode(
  "the settings tab",
  scene => {
    let page;
    const button = name => page.getByRole("button", { name, exact: true });
    const shows = text => page.getByText(text).waitFor();
    const row = name => page.locator(`[data-setting="${name}"]`);
    /** Saves the edited setting, and returns the value that the server stored. */
    async function save(name, confirm = () => {}) {
      const response = page.waitForResponse(one => one.url().endsWith(`settings/${name}`) && one.ok());
      await button("Save").click();
      await confirm();
      await row(name).getByText("Saved", { exact: true }).waitFor();
      return (await (await response).json()).settings.find(setting => setting.name === name).value;
    }

    it("changes a setting, unless a command-line option overrides it", limit, async () => {
      const olga = await User.arrive(scene.browser, await scene.node.setupLink(), "olga.berg");
      ({ page } = olga);
      await olga.createAccount("Olga Berg");
      await page.goto(`${scene.node.url}admin#settings`);
      assert.equal(await row("link-previews").getByRole("combobox").inputValue(), "off");
      await shows("Locked by the node option --invites.");
      assert.ok(await row("invites").getByRole("combobox").isDisabled());
      await row("registration").getByText("Reset to default").click();
      assert.equal(await save("registration"), "invite");
      await checkScreen(page, "admin_settings");
      await row("registration").getByRole("combobox").selectOption("Anyone");
      assert.equal(await save("registration", () => button("Open registration").click()), "open");
      await page.getByRole("switch", { name: "Show message text", exact: true }).click();
      assert.equal(await save("push-text"), "off");
      await page.getByLabel("Pin messages").check();
      assert.equal(await save("deny"), "pin");
      await row("max-file").getByRole("spinbutton").fill("1.5");
      assert.equal(await save("max-file"), "1536K");
    });

    it("explains a bad value, and asks before it removes data", limit, async () => {
      await row("allow-origin").getByRole("button", { name: "Add" }).click();
      await page.keyboard.type("shop\n");
      await row("allow-origin").getByText("Invalid value: shop is not an origin").waitFor();
      await button("Cancel").click();
      await row("keep-messages").getByLabel("Unit").selectOption("days");
      await button("Save").click();
      await row("keep-messages").getByText("Enter a value from").waitFor();
      await page.keyboard.type("180");
      const confirm = async () => {
        await shows("This deletes about 0 messages");
        await button("Remove").click();
      };
      assert.equal(await save("keep-messages", confirm), "180d");
    });

    it("accepts a key file, and keeps it when another field changes", limit, async () => {
      const form = row("jwt-issuer");
      await form.getByRole("button", { name: "Add" }).click();
      await page.keyboard.type("shop");
      await form.getByLabel("Key type").selectOption("Shared secret");
      await button("Save").click();
      await shows("“Shared secret” is required.");
      await form
        .locator("[type=file]")
        .setInputFiles({ name: "secret", mimeType: "text/plain", buffer: Buffer.alloc(32, 200) });
      assert.equal(await save("jwt-issuer"), "issuer=shop,secret=FILE");
      await form.getByLabel("Audience").fill("chat");
      await checkScreen(page, "admin_setting_file");
      assert.equal(await save("jwt-issuer"), "issuer=shop,audience=chat,secret=FILE");
    });

    it("admits everyone through SSO only on request, and keeps that choice", limit, async () => {
      const form = row("oidc");
      const provider = `issuer=${scene.node.http},client_id=chat`;
      await form.getByRole("button", { name: "Set up" }).click();
      await form.getByLabel("Issuer URL").fill(scene.node.http);
      await form.getByLabel("Client ID").fill("chat");
      assert.equal(await save("oidc"), provider);
      await form.getByLabel("Who gets an account").selectOption("Everyone who can log in");
      assert.equal(await save("oidc"), `${provider},invite=false`);
      await form.getByLabel("Name on the login button").fill("Acme");
      await checkScreen(page, "admin_setting_sso");
      assert.equal(await save("oidc"), `${provider},label=Acme,invite=false`);
    });

    it("asks before another tab discards an unsaved setting", limit, async () => {
      const name = row("server-name").getByRole("textbox");
      const prompt = page.getByRole("dialog", { name: "Discard unsaved changes?" });
      await name.fill("Acme");
      await page.getByRole("link", { name: "Groups" }).click();
      await prompt.getByText("Server name").waitFor();
      await prompt.getByRole("button", { name: "Cancel" }).click();
      await page.waitForURL(/#settings$/);
      assert.equal(await name.inputValue(), "Acme");
      await page.getByRole("link", { name: "Groups" }).click();
      await button("Discard").click();
      await page.getByRole("heading", { name: "Groups", exact: true }).waitFor();
    });
  },
  ["--invites", "members"],
);
