// Tests the monitoring configuration in deploy/ with a real Prometheus that scrapes three nodes. Run it
// with ./dev check monitoring.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { fileURLToPath } from "node:url";
import { parse, stringify } from "yaml";
import { call } from "../lib/back_end.mjs";
import { adminAt } from "../lib/caucus.mjs";
import { makeCerts } from "../lib/certs.mjs";
import { Client } from "../lib/client.mjs";
import { Cluster } from "../lib/cluster.mjs";
import { freePort } from "../lib/node.mjs";
import { adminToken } from "../lib/token.mjs";
import { until } from "../lib/wait.mjs";

const root = fileURLToPath(new URL("../../..", import.meta.url));
const read = path => readFileSync(join(root, path), "utf8");
const rules = parse(read("deploy/prometheus/caucus_alerts.yml")).groups.flatMap(group => group.rules);
const dashboard = JSON.parse(read("deploy/grafana/caucus.json"));
const addressOf = node => new URL(node.http).host;

function assertPromtool(args, input) {
  const { status, stdout, stderr } = spawnSync("promtool", args, { input, encoding: "utf8" });
  assert.equal(status, 0, stdout + stderr);
}

/// Fills in the variables, as Grafana does.
const expand = query =>
  query.replaceAll("$job", "caucus").replaceAll("$instance", ".*").replaceAll("$__rate_interval", "5m");

/// Runs Prometheus with the configuration in `dir`, but with this test's nodes and shorter intervals.
class Prometheus {
  #said = "";

  constructor(dir, nodes, port) {
    const file = join(dir, "prometheus.yml");
    const config = parse(readFileSync(file, "utf8"));
    config.global = { scrape_interval: "2s", evaluation_interval: "2s" };
    config.scrape_configs[0].static_configs[0].targets = nodes.map(addressOf);
    delete config.alerting; // this machine may have a real Alertmanager
    writeFileSync(file, stringify(config));
    this.address = `127.0.0.1:${port}`;
    this.child = spawn("prometheus", [
      `--config.file=${file}`,
      `--storage.tsdb.path=${dir}/tsdb`,
      `--web.listen-address=${this.address}`,
    ]);
    this.child.stderr.on("data", bytes => (this.#said += bytes));
    this.gone = once(this.child, "close");
  }

  /// Waits until Prometheus has scraped this many nodes.
  scraped(count) {
    return until(
      () => `all nodes to be scraped:\n${this.#said}`,
      async () => (await this.values("sum(up)").catch(() => []))[0] === count,
      { pause: 200 },
    );
  }

  async get(path, parameters = {}) {
    const reply = await fetch(`http://${this.address}/api/v1/${path}?${new URLSearchParams(parameters)}`);
    const { error, data } = await reply.json();
    assert.equal(error, undefined, `${JSON.stringify(parameters)}: ${error}`);
    return data;
  }

  /// Runs a query and returns its values, without NaN.
  async values(query) {
    const { result } = await this.get("query", { query });
    return result.map(({ value }) => Number(value[1])).filter(Number.isFinite);
  }

  async assertData(query) {
    await until(`data for ${query}`, async () => (await this.values(query)).length > 0, { pause: 200 });
  }

  async stop() {
    this.child.kill();
    await this.gone;
  }
}

describe("the alert rules", () => {
  it("have a test and a paragraph each", () => {
    const names = [...new Set(rules.map(({ alert }) => alert))];
    const find = (path, pattern) => [...new Set([...read(path).matchAll(pattern)].map(([, name]) => name))];
    assert.deepEqual(find("deploy/prometheus/caucus_alerts_test.yml", /alertname="(\w+)"/g), names);
    assert.deepEqual(find("docs/guides/monitor.md", /^### (\w+)\n\n[^#]/gm), names);
    for (const { alert, expr, annotations } of rules)
      assert.equal(
        annotations.runbook,
        expr.includes("caucus_health_check")
          ? "docs/reference/health_checks.md#{{ $labels.check }}"
          : `docs/guides/monitor.md#${alert.toLowerCase()}`,
      );
  });

  it("pass their tests", () => {
    assertPromtool(["test", "rules", join(root, "deploy/prometheus/caucus_alerts_test.yml")]);
  });
});

describe("a monitored cluster", () => {
  const messages = 20;
  let dir, cluster, prometheus;

  /// Sends messages from one node to another, and a command that is rejected.
  async function talk(accounts) {
    const [ann, bob] = await Promise.all(accounts.map((account, i) => Client.open(cluster.nodes[i], account)));
    const { conv } = await ann.ask("conv.create", { kind: "direct", members: ["bob"] });
    for (let i = 0; i < messages / 2; ++i) await ann.send(conv, "Hello");
    await bob.hears(conv, messages / 2);
    await ann.rejection("conv.create", { kind: "direct", members: ["nobody"] });
    await Promise.all([ann.close(), bob.close()]);
  }

  async function readActivity(node, period) {
    return (await call(node, adminToken(node), "GET", `admin/activity/${period}`)).body.points;
  }

  before(async () => {
    const certs = makeCerts();
    ({ dir } = certs);
    cpSync(join(root, "deploy/prometheus"), dir, { recursive: true });
    const token = join(dir, "caucus.token");
    writeFileSync(token, `${randomUUID()}\n`, { mode: 0o600 });
    assertPromtool(["check", "config", join(dir, "prometheus.yml")]);
    cluster = await Cluster.start(3, { args: [...certs.args, "--metrics-token-file", token] });
    await cluster.leadersPlaced();
    const accounts = await cluster.nodes[0].accounts("ann", "bob");
    await talk(accounts); // rate() needs an earlier sample
    prometheus = new Prometheus(dir, cluster.nodes, await freePort());
    await prometheus.scraped(3);
    await talk(accounts);
    const backup = await adminAt(cluster.nodes[0], "backup", "--dir", join(dir, "backup"));
    assert.equal(backup.code, 0, backup.text);
  });

  after(async () => {
    await prometheus?.stop();
    await cluster?.remove();
    rmSync(dir, { recursive: true, force: true });
  });

  it("has metrics that promtool accepts", async () => {
    for (const node of cluster.nodes) assertPromtool(["check", "metrics"], await node.metrics());
  });

  it("has data for every query of the dashboard", async () => {
    const targets = dashboard.panels
      .flatMap(panel => [panel, ...(panel.panels ?? [])])
      .flatMap(panel => panel.targets ?? []);
    assert(targets.length > 20);
    // The table of failing checks is empty for a healthy cluster.
    for (const { expr } of targets) await prometheus.assertData(expand(expr).replace(/ == 1$/, ""));
    for (const { query } of dashboard.templating.list.filter(({ type }) => type === "query")) {
      const [, series, label] = /^label_values\((.*), (\w+)\)$/.exec(expand(query));
      assert.notDeepEqual(await prometheus.get(`label/${label}/values`, { "match[]": series }), []);
    }
  });

  // An alert rule with a misspelt metric or label never fires. With the `bool` modifier, a
  // comparison returns data even when it is false.
  it("has data for every condition of every alert", async () => {
    for (const { expr } of rules) {
      await prometheus.values(expr);
      for (const condition of expr.replace(/^absent/, "").split(/\s(?:or|unless)\s/))
        await prometheus.assertData(condition.replace(/\s([<>]=?|[=!]=)\s/g, " $1 bool "));
    }
  });

  it("counts each message once, in Prometheus and in the charts of every node", async () => {
    await prometheus.assertData(`sum(caucus_messages_stored_total) == ${messages}`);
    for (const node of cluster.nodes)
      for (const period of ["hour", "day"]) {
        let points;
        await until(
          () => `all messages in ${JSON.stringify(points)}`,
          async () => {
            points = await readActivity(node, period);
            return (
              points.reduce((sum, point) => sum + point.messages, 0) === messages &&
              points.some(point => point.delivery_ms?.p99 > 0 && point.free_bytes > 0)
            );
          },
          { pause: 500 },
        );
      }
  });

  it("shows dead nodes in alerts and charts, also without a quorum", async () => {
    const [first, second, last] = cluster.nodes;
    const nodesUp = count =>
      until(`${count} nodes in the curve`, async () => (await readActivity(last, "hour")).at(-1).nodes === count, {
        pause: 500,
      });
    const alertAt = (name, node) => prometheus.assertData(`ALERTS{alertname="${name}", instance="${addressOf(node)}"}`);
    await prometheus.assertData('absent(ALERTS{alertname=~".*(Down|Critical|Scraped|Missing)"})');
    await nodesUp(3);
    await Promise.all([first.kill(), second.kill()]);
    await alertAt("CaucusNodeDown", first);
    await prometheus.assertData('ALERTS{alertname="CaucusStatusCritical", check="no_quorum"}');
    await nodesUp(1);
  });
});
