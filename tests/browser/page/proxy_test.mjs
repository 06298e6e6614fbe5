// Tests a node behind a reverse proxy with `location /chat/`. The path prefix needs no server option.

import assert from "node:assert/strict";
import { after, before, it } from "node:test";

import { PASSWORD, User } from "../support/user.mjs";
import { ReverseProxy } from "../support/proxy.mjs";
import { LIMIT_MS, withNode } from "../support/with_node.mjs";

withNode("behind a proxy with a path prefix", scene => {
  let proxy;
  before(async () => {
    proxy = await ReverseProxy.start(scene.node, "/chat/");
  });
  after(() => proxy?.stop());

  it("two users register and talk, and no request leaves the prefix", { timeout: LIMIT_MS }, async () => {
    const [anna, ben] = await Promise.all(
      ["anna", "ben"].map(name => User.arrive(scene.browser, proxy.url, scene.name(name))),
    );
    await anna.register();
    await ben.register();
    await anna.startConversation([ben.name]);
    await anna.write("Hello Ben");
    await ben.open(anna.name);
    await ben.sees("Hello Ben");
    await anna.page.reload();
    await anna.sees("Hello Ben");
    assert.deepEqual(
      proxy.strays.filter(path => path !== "/favicon.ico"),
      [],
    );
    await scene.leave(anna, ben);
  });

  for (const [header, options, event] of [
    ["Host", { host: "upstream" }, "origin_refused"],
    ["Upgrade", {}, "proxy_upgrade_missing"],
  ])
    it(`the web client and the log name a missing ${header} header`, { timeout: LIMIT_MS }, async t => {
      const broken = await ReverseProxy.start(scene.node, "/", { dropsUpgrade: true, ...options });
      t.after(() => broken.stop());
      const anna = await User.arrive(scene.browser, broken.url, scene.name("anna"));
      await anna.page.getByRole("tab", { name: "Register" }).click();
      await anna.knock(PASSWORD);
      await anna.page.getByText(RegExp(`reverse proxy must forward .*${header}`)).waitFor();
      await scene.node.prints(RegExp(`msg=${event} reason=.*${header}`));
      await anna.leave();
    });

  it("the PWA and its service worker are scoped to the prefix", { timeout: LIMIT_MS }, async () => {
    const anna = await User.arrive(scene.browser, proxy.url, scene.name("anna"), { serviceWorkers: "allow" });
    const { start, scope } = await anna.page.evaluate(async () => {
      const link = document.querySelector("link[rel=manifest]").href;
      const manifest = await (await fetch(link)).json();
      const worker = await navigator.serviceWorker.ready;
      return { start: new URL(manifest.start_url, link).href, scope: worker.scope };
    });
    assert.equal(start, proxy.url);
    assert.equal(scope, proxy.url);
    await anna.leave();
  });
});
