// Checks the documents: links resolve, the reference has every option and metric, and examples run
// exactly as printed.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { issueCertificate } from "../lib/certs.mjs";
import { startDevRun } from "../lib/dev_run.mjs";
import { binary, Node, run, tempDir } from "../lib/node.mjs";
import { until } from "../lib/wait.mjs";

const root = fileURLToPath(new URL("../../../", import.meta.url));
const read = path => readFileSync(join(root, path), "utf8");

/// All files of the repository.
const files = execFileSync(
  "git",
  ["-c", `safe.directory=${root.slice(0, -1)}`, "-C", root, "ls-files", "--cached", "--others", "--exclude-standard"],
  { encoding: "utf8" },
);
const pages = files.split("\n").filter(path => path.endsWith(".md") && existsSync(join(root, path)));

/// The anchor that GitHub makes from a heading: the part of a link after `#`.
const anchor = heading =>
  heading
    .toLowerCase()
    .replace(/[^\w\- ]/g, "")
    .replaceAll(" ", "-");

const anchors = text => [
  ...[...text.matchAll(/^#+ (.*)$/gm)].map(([, heading]) => anchor(heading)),
  ...[...text.matchAll(/<a id="([^"]+)">/g)].map(([, id]) => id),
];

test("every link between documents leads to a file and a heading", () => {
  const broken = pages.flatMap(page =>
    [
      ...read(page)
        .replace(/```.*?```/gs, "")
        .matchAll(/\]\((?!https?:)([^)\s]+)\)/g),
    ]
      .filter(([, link]) => {
        const [path, part] = link.split("#");
        const file = path ? join(dirname(page), path) : page;
        return !existsSync(join(root, file)) || (part && !anchors(read(file)).includes(part));
      })
      .map(([, link]) => `${page}: ${link}`),
  );
  assert(pages.length > 40);
  assert.deepEqual(broken, []);
});

test("every source file that a document names exists", () => {
  const exists = path => new RegExp(`(^|/)${path.replaceAll(".", "\\.").replaceAll("*", "[^/]*")}$`, "m").test(files);
  const missing = pages.flatMap(page =>
    [...read(page).matchAll(/`([\w/*-]*[\w*]\.[chi]pp|(?:web|clients|tests|scripts|docs)\/[\w/*-]+\.\w+)`/g)]
      .filter(([, path]) => !exists(path))
      .map(([, path]) => `${page}: ${path}`),
  );
  assert.deepEqual(missing, []);
});

test("every known issue has a unique id, a severity, an area, a symptom and a workaround", () => {
  const [intro, ...sections] = read("docs/known_issues.md").split(/^## /m);
  const nextId = Number(/Next id: KI-(\d+)/.exec(intro)[1]);
  const tables = sections.map(section => section.split("\n").filter(Boolean));
  assert.deepEqual(
    tables.map(([title]) => title),
    ["High severity", "Medium severity", "Low severity"],
  );
  const ids = new Set();
  for (const [, header, , ...rows] of tables) {
    if (header === "None is known." && rows.length === 0) continue;
    assert.equal(header, "| Id | Area | Symptom | Workaround |");
    let previousArea = "";
    for (const row of rows) {
      const [, id, area] = /^\| KI-(\d+) \| ([^|]+) \| [^|]+ \| [^|]+ \|$/.exec(row) ?? assert.fail(row);
      assert(Number(id) < nextId && !ids.has(id), `KI-${id} must be unique, and below the next id`);
      assert(area.toLowerCase() >= previousArea, `KI-${id} is not sorted by area`);
      ids.add(id);
      previousArea = area.toLowerCase();
    }
  }
});

test("the architecture names every top-level folder", () => {
  const directories = [...new Set(files.match(/^\w+\//gm))];
  assert(directories.length > 15);
  const page = read("docs/internals/architecture.md");
  assert.deepEqual(
    directories.filter(directory => !page.includes(`\`${directory}\``)),
    [],
  );
});

test("CONTRIBUTING.md and ./dev help name every slow check", () => {
  const checks = read("scripts/check/all.sh").match(/(?<=^step )check \w+/gm);
  assert(checks.length > 5);
  for (const page of ["CONTRIBUTING.md", "dev"])
    assert.deepEqual(
      checks.filter(check => !read(page).includes(check)),
      [],
      page,
    );
});

test("the actors and tests that the case study names exist", () => {
  const page = read("docs/case_study.md");
  const actors = [...page.matchAll(/\[`(\w+)`\]\(\.\.\/(\S+\.cpp)\)/g)];
  const tests = [...page.matchAll(/\["([^"]+)"\]\(\.\.\/([^)]+)\)/g)];
  assert(actors.length > 30 && tests.length > 30);
  const missing = [
    ...actors.filter(([, name, file]) => !read(file).includes(`name = "${name}"`)),
    ...tests.filter(([, name, file]) => !read(file).includes(`"${name}`)),
  ];
  assert.deepEqual(
    missing.map(([link]) => link),
    [],
  );
});

test("the reference has every option", async () => {
  const { stdout } = await run(["--help"]);
  const options = [...stdout.matchAll(/^ {2}(?:-h,)?(--[a-z-]+)/gm)].map(([, option]) => option);
  assert(options.length > 30);
  const page = read("docs/reference/options.md");
  assert.deepEqual(
    options.filter(option => !page.includes(`\`${option}\``)),
    [],
  );
});

test("the production configuration passes --check-config, for a cluster and for a single node", async t => {
  const dir = tempDir();
  t.after(() => rmSync(dir, { recursive: true }));
  const guide = read("docs/guides/production.md")
    .replace(/\/(etc|var\/lib)\/caucus/g, dir)
    .replaceAll("= 0.0.0.0:", "= 127.0.0.1:");
  const firstBlock = language => guide.split(`\`\`\`${language}\n`)[1].split("\n```")[0];
  execFileSync("sh", ["-ec", firstBlock("sh")], { cwd: dir });
  issueCertificate(dir, "cert");
  renameSync(join(dir, "cert.key"), join(dir, "key.pem"));

  const cluster = firstBlock("ini").split("\n");
  const single = new Set(cluster);
  for (const line of firstBlock("diff").split("\n")) {
    if (line.startsWith("+")) single.add(line.slice(1));
    else assert(single.delete(line.slice(1)), `not in the cluster's configuration: ${line}`);
  }
  for (const lines of [cluster, [...single]]) {
    const file = join(dir, "caucus.conf");
    writeFileSync(file, `${lines.join("\n")}\n`);
    const { code, stdout, stderr } = await run(["--config", file, "--check-config"]);
    assert.deepEqual({ code, stderr }, { code: 0, stderr: "" });
    assert.match(stdout, /configuration is valid/);
  }
});

test("the reference has every metric", async () => {
  const node = await Node.start();
  const text = await node.metrics();
  await node.stop();
  await node.remove();
  const metrics = [...text.matchAll(/^# TYPE (\w+)/gm)].map(([, name]) => name);
  assert(metrics.length > 30);
  const page = read("docs/reference/metrics.md");
  assert.deepEqual(
    metrics.filter(name => !page.includes(`\`${name}\``)),
    [],
  );
});

test("the README's WebSocket example prints the documented output, also when pasted twice", async t => {
  const [, block, shown] = /```sh\n([^`]*wscat[^`]*)```.*?```text\n(.*?)\n```/s.exec(read("README.md"));
  const patterns = shown.split("\n").map(line => new RegExp(line.replace(/[{}]/g, "\\$&").replaceAll("...", ".*")));
  const node = await startDevRun(t);
  for (const seq of [1, 2]) {
    // In this directory, npx finds the pinned wscat and needs no network.
    const shell = spawn("bash", ["-ec", block.replaceAll("8080", node.port)], {
      cwd: join(root, "tests/process"),
      env: { ...process.env, npm_config_offline: "true", npm_config_update_notifier: "false", no_proxy: "127.0.0.1" },
      stdio: ["pipe", "pipe", "inherit"],
    });
    const closed = once(shell, "close");
    let output = "";
    shell.stdout.on("data", bytes => {
      output += bytes;
    });
    await until(
      () => `the documented output in: ${output}`,
      () => patterns.every(pattern => pattern.test(output)),
    ).finally(() => shell.stdin.end()); // wscat exits at the end of its input
    assert.deepEqual(await closed, [0, null]);
    assert.match(output, new RegExp(`"seq":${seq},`));
    assert.doesNotMatch(output, /"err(or)?"/);
  }
});

test("the terminal client guide's script prints the documented output", async () => {
  const [, command, shown] = /^\$ ([^\n]*caucus chat[^\n]*)\n(.*?)```/ms.exec(read("docs/guides/terminal_client.md"));
  const withoutIdAndTime = text => text.replace(/g:\S+|\d\d:\d\d/g, "");
  const node = await Node.start();
  try {
    const printed = execFileSync(
      "sh",
      ["-c", `${command.replace("caucus", '"$0"')} --url "$1"`, join(dirname(binary), "caucus"), node.http],
      { encoding: "utf8" },
    );
    assert.equal(withoutIdAndTime(printed), withoutIdAndTime(shown));
  } finally {
    await node.stop();
    await node.remove();
  }
});

test("Caucus accepts the tokens that docs/guides/accounts.md signs", async () => {
  const directory = tempDir();
  const guide = read("docs/guides/accounts.md");
  const secret = /^head .* > shop\.secret$/m.exec(guide)[0];
  execFileSync("sh", ["-c", `${secret}; chmod 600 shop.secret`], { cwd: directory });
  const [, issuer] = /jwt-issuer = "(\S+secret64\S+)"/.exec(guide);
  const node = await Node.start({ args: ["--jwt-issuer", issuer.replace("/etc/caucus", directory)] });
  const [, code] = /```js\n(\/\/ token\.mjs\n.*?)```/s.exec(guide);
  writeFileSync(join(directory, "token.mjs"), code);
  const token = execFileSync(
    process.execPath,
    ["--input-type=module", "-e", 'console.log((await import("./token.mjs")).chat_token("ann"))'],
    { cwd: directory, encoding: "utf8" },
  ).trim();
  const { status } = await fetch(`${node.http}/api/v1/sync`, { headers: { authorization: `Bearer ${token}` } });
  assert.equal(status, 200);
  await node.stop();
  await node.remove();
  rmSync(directory, { recursive: true });
});
