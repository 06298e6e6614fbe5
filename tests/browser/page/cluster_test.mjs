// Tests the cluster status page with a real node and with fake status responses.

import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";

import { Node } from "../../process/lib/node.mjs";
import { launchBrowser, User } from "../support/user.mjs";
import { checkScreen } from "../support/screens.mjs";

const LIMIT_MS = 600_000;
const PATH = "**/api/v1/admin/cluster";

let node;
let browser;

/** Creates the same token as `caucus admin token` (decisions/0033-privileges-and-audit.md). */
async function adminToken() {
  const part = object => Buffer.from(JSON.stringify(object)).toString("base64url");
  const now = Math.floor(Date.now() / 1000);
  const text =
    `${part({ alg: "HS256", typ: "JWT" })}.` + part({ iss: "caucus", role: "admin", iat: now, exp: now + 600 });
  const key = await readFile(join(node.data, "token.key"));
  return `${text}.${createHmac("sha256", key).update(text).digest("base64url")}`;
}

function row(number, fields = {}) {
  return {
    node: number,
    state: "active",
    client_url: `http://n${number}`,
    cluster_address: `n${number}:9000`,
    up: true,
    connections: 3,
    leaders: 22,
    replicas: 65,
    placed: 65,
    lag: 0,
    ...fields,
  };
}

function cluster(nodes, unsettled = 0) {
  return {
    cluster: "c0ffee",
    cluster_version: 4,
    controller: 0,
    unsettled,
    health: unsettled ? "warning" : "ok",
    summary: "has no fault tolerance",
    advice: unsettled ? ["start node 2, or run `caucus admin remove 2`"] : [],
    problems: unsettled ? [`rebalancing ${unsettled} Raft groups`] : [],
    nodes,
  };
}

/** Opens the status page. It asks for a token first. */
async function arrive() {
  const user = await User.arrive(browser, `${node.url}cluster.html`, "op");
  const { page } = user;
  return {
    user,
    page,
    card: number => page.locator(`.node[data-node="${number}"]`),
    async enter(token) {
      await page.getByLabel("Token").fill(token);
      await page.getByRole("button", { name: "Show the cluster" }).click();
    },
    async sees(text) {
      await page.getByText(text).first().waitFor();
    },
  };
}

describe("the status page", { timeout: LIMIT_MS }, () => {
  before(async () => {
    node = await Node.start();
    browser = await launchBrowser();
  });
  after(async () => {
    await browser?.close();
    await node?.remove();
  });

  it("shows a real node, and keeps the token in the tab", async () => {
    const { user, page, card, enter, sees } = await arrive();
    await enter("rubbish");
    await page.locator(".problem", { hasText: /\w/ }).waitFor();
    await checkScreen(page, "cluster_token");
    await enter(await adminToken());
    await sees("OK: has no fault tolerance (single node)");
    await card(0).getByText("65 of 65").waitFor();
    await page.reload();
    await card(0).getByText("controller").waitFor();
    await user.leave();
  });

  it("shows changes, and says if it cannot reach the cluster", async () => {
    const { user, page, card, enter, sees } = await arrive();
    let response = { status: 200, json: cluster([row(0), row(1), row(2)]) };
    await page.route(PATH, route => route.fulfill(response));
    await enter("any");
    await card(2).getByText("link up").waitFor();
    assert.equal(await page.locator(".node").count(), 3);
    response = {
      status: 200,
      json: cluster(
        [
          row(0),
          row(1, { state: "draining", leaders: 0, lag: 7, round_trip_us: 612400, sync_us: 840 }),
          row(2, { up: false, zone: "c" }),
        ],
        12,
      ),
    };
    await card(2).getByText("link down").waitFor();
    await card(1).getByText("draining").waitFor();
    await card(1).getByText("3 clients, lag 7").waitFor();
    await card(1).getByText("Round trip: 612 ms").waitFor();
    await card(1).getByText("Disk sync: 0.8 ms").waitFor();
    await sees("rebalancing 12 Raft groups");
    await sees("start node 2, or run caucus admin remove 2");
    await card(2).getByText("zone c").waitFor();
    await checkScreen(page, "cluster");
    response = { status: 503, json: { detail: "nobody leads" } };
    await sees("nobody leads");
    assert.equal(await page.locator(".cluster.stale .node").count(), 3);
    await user.leave();
  });

  it("marks the status as outdated while the node hangs, and links to the other nodes", async () => {
    const { user, page, enter, sees } = await arrive();
    const hanging = Promise.withResolvers();
    let requests = 0;
    const json = cluster([row(0, { client_url: node.url }), row(1), row(2, { state: "removed" })]);
    await page.clock.install();
    await page.route(PATH, route => (++requests === 2 ? hanging.resolve(route) : route.fulfill({ json })));
    await enter("any");
    const route = await hanging.promise;
    await page.clock.fastForward(5000);
    await sees("This node is not responding.");
    const links = await page.locator(".cluster.stale a").evaluateAll(all => all.map(({ href }) => href));
    assert.deepEqual(links, ["http://n1/cluster.html"]);
    await checkScreen(page, "cluster_stale");
    await route.fulfill({ json });
    await page.getByText("may be outdated").waitFor({ state: "detached" });
    await user.leave();
  });

  it("asks for a new token if the old one has expired", async () => {
    const { user, page, enter, sees } = await arrive();
    let response = { status: 200, json: cluster([row(0)]) };
    await page.route(PATH, route => route.fulfill(response));
    await enter("any");
    await sees("OK: has no fault tolerance");
    response = { status: 401, json: { code: "token_expired", detail: "the token is old" } };
    await sees("the token is old");
    await page.reload();
    await page.getByLabel("Token").waitFor();
    await user.leave();
  });
});
