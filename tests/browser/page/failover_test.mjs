// Tests that the web client fails over to another node when its node is down (decision 0118).

import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";

import { Client } from "../../process/lib/client.mjs";
import { Cluster } from "../../process/lib/cluster.mjs";
import { fetch } from "../../process/lib/contract/contract_http.mjs";
import { password } from "../../process/lib/node.mjs";
import { launchBrowser, User } from "../support/user.mjs";
import { chooseFiles, LOADED, makePhoto } from "../support/files.mjs";
import { ReverseProxy } from "../support/proxy.mjs";
import { LIMIT_MS } from "../support/with_node.mjs";

describe("the web client in a three-node cluster", { timeout: LIMIT_MS }, () => {
  const cluster = new Cluster();
  let browser;
  before(async () => {
    for (let i = 0; i < 3; ++i) await cluster.launch({ begins: i === 0 });
    browser = await launchBrowser();
    await cluster.ready();
    await cluster.settled();
  });
  after(async () => {
    await browser?.close();
    await cluster.remove();
  });

  it("receives no URLs of other nodes behind a proxy", async () => {
    const [first, ...others] = cluster.nodes;
    const proxy = await ReverseProxy.start(first, "/");
    const told = async url => ({
      urls: (await (await fetch(`${url}api/v1/nodes`)).json()).urls.toSorted(),
      policy: (await globalThis.fetch(url)).headers.get("Content-Security-Policy"),
    });
    const [direct, proxied] = await Promise.all([`${first.http}/`, proxy.url].map(told)).finally(() => proxy.stop());
    assert.deepEqual(direct.urls, others.map(node => node.http).toSorted());
    assert.match(direct.policy, /connect-src/);
    assert.deepEqual(proxied.urls, []);
    assert.doesNotMatch(proxied.policy, /connect-src/);
  });

  it("is the only other origin that a node accepts, and not for operators", async () => {
    const [first, second] = cluster.nodes;
    await assert.rejects(Client.connect(second, { headers: { origin: "http://127.0.0.1:1" } }), /403/);
    const { status } = await globalThis.fetch(`${second.http}/api/v1/admin/cluster`, {
      headers: { origin: first.http },
    });
    assert.equal(status, 403);
  });

  it("keeps chatting, logs out and logs in after its node is killed", async () => {
    const [own, , other] = cluster.nodes;
    const [, benAccount] = await own.accounts("anna", "ben");
    const anna = await User.arrive(browser, own.http, "anna");
    await anna.logIn(password);
    await anna.startConversation(["ben"]);
    await anna.write("before");
    await anna.seesTick("before", "sent");
    // As when the page is opened offline, only the previous visit's node list is available.
    await anna.page.route("**/api/v1/nodes", route => route.abort());
    await anna.page.reload();
    await anna.connected();
    await anna.sees("before");
    await anna.page.unrouteAll();

    await own.kill();
    await anna.write("after");
    await anna.seesTick("after", "sent");
    await Promise.all(cluster.alive.map(node => node.ready()));
    const ben = await Client.open(other, benAccount);
    const { conv } = await ben.ask("conv.create", { kind: "direct", members: ["anna"] });
    await ben.send(conv, "answer");
    await ben.close();
    await anna.seesExactly(["before", "after", "answer"]);
    await chooseFiles(anna.page, [await makePhoto(anna.page)]);
    await anna.write("a picture");
    await anna.message("a picture").locator(LOADED).waitFor();

    const revoked = anna.page.waitForResponse(
      response => response.url().endsWith("/logout") && response.request().method() === "POST",
    );
    await anna.choose("Log out");
    assert.equal((await revoked).status(), 200);
    await anna.logIn(password);
    await anna.open("ben");
    await anna.sees("answer");
    await anna.leave();
  });
});
