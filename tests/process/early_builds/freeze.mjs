// Makes the archives in tests/early_builds/ with a binary of that time. See the README there.
// Usage: node freeze.mjs SCHEMA CAUCUSD
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import WebSocket from "ws";
import { adminToken } from "../lib/token.mjs";
import { rest, until } from "../lib/wait.mjs";
import { pack } from "../releases/archives.mjs";
import { observeAccounts, observeUser, passwords, users } from "./observe.mjs";
import { tellBeginning, tellEnding, tellMiddle } from "./story.mjs";

const schema = Number(process.argv[2]);
const program = process.argv[3];
const firstPort = 19400;
const receiverPort = firstPort + 9; // for pushes and webhooks
createServer((_, response) => response.end()).listen(receiverPort, "127.0.0.1");
const children = [];
process.on("SIGTERM", () => process.exit(1));
process.on("exit", () => {
  for (const child of children) child.kill("SIGKILL");
});

/// An early node. Unlike lib/node.mjs, checks no response against today's contract.
class EarlyNode {
  constructor(data, number, isClustered) {
    Object.assign(this, { data, number, isClustered, http: `http://127.0.0.1:${firstPort + number}` });
  }

  launch() {
    const address = number => `127.0.0.1:${firstPort + 10 + number}`;
    const args = ["--data", this.data, "--listen", new URL(this.http).host, "--push-private"];
    args.push("--commands-per-second", "0", "--user-commands-per-second", "0", "--log-level", "error");
    if (this.isClustered) args.push("--cluster-listen", address(this.number), "--discovery-seed", address(0));
    if (this.isClustered && this.number === 0) args.push("--bootstrap");
    this.child = spawn(program, args, { stdio: ["ignore", "ignore", "inherit"] });
    children.push(this.child);
  }

  ready() {
    const isReady = async () => (await fetch(`${this.http}/readyz`).catch(() => ({}))).ok;
    return until("a node to be ready", isReady, { pause: 200 });
  }

  /// May pause the node for long enough to start elections.
  async attachDebugger() {
    this.gdb = spawn("gdb", ["-q", "-nx", "-iex", "set non-stop on"]);
    children.push(this.gdb);
    await this.debug(`attach ${this.child.pid} &`, "libthread_db");
    await rest(3000); // for the symbols
  }

  async debug(command, answer) {
    let said = "";
    this.gdb.stdout.on("data", bytes => (said += bytes));
    this.gdb.stdin.write(`${command}\n`);
    await until(`gdb to say ${answer}`, () => said.includes(answer));
  }

  /// Stops the thread that applies Raft log entries, as a slow disk would. The log still grows.
  freezeApplier() {
    return this.debug(`break caucus::storage::${schema === 4 ? "rocks_" : ""}state_store::apply`, "Breakpoint 1 at");
  }

  async end(signal) {
    const ended = once(this.child, "exit");
    this.child.kill(signal);
    this.gdb?.kill("SIGKILL");
    await ended;
  }

  async request(method, path, body, token = adminToken(this)) {
    const headers = { "content-type": "application/json", authorization: `Bearer ${token}` };
    const response = await fetch(this.http + path, { method, headers, body: body && JSON.stringify(body) });
    const result = await response.json();
    assert(response.ok, `${path}: ${JSON.stringify(result)}`);
    return result;
  }

  async connect(token) {
    const socket = new WebSocket(`${this.http.replace("http", "ws")}/ws`).on("error", () => {});
    const waiting = [];
    socket.on("message", frame => {
      for (const item of [JSON.parse(frame)].flat()) waiting[item.re]?.(item);
    });
    await once(socket, "open");
    const ask = (op, fields) =>
      new Promise((resolve, reject) => {
        const settle = item => (item.ok ? resolve(item.ok) : reject(new Error(`${op}: ${item.err.text}`)));
        socket.send(JSON.stringify({ op, rid: waiting.push(settle) - 1, ...fields }));
      });
    return { ask, session: await ask("hello", { token }) };
  }
}

/// Registers the users. Returns their connections (`clients`) and `tokens`, and the node's `request`.
async function setStage(node) {
  const stage = { schema, clients: {}, tokens: {}, request: node.request.bind(node) };
  stage.receiver = `http://127.0.0.1:${receiverPort}/`;
  stage.logIn = async (user, label = user) => {
    stage.tokens[label] = (await node.request("POST", "/api/v1/login", { user, password: passwords[0] })).token;
    return stage.tokens[label];
  };
  for (const user of users.filter(name => name !== "late")) {
    await node.request("POST", "/api/v1/register", { user, password: passwords[0], name: user.toUpperCase() });
    stage.clients[user] = await node.connect(await stage.logIn(user));
  }
  if (schema === 6) {
    stage.key = (await node.request("POST", "/api/v1/admin/keys", { name: "backend" })).key;
    stage.clients.service = await node.connect(stage.key);
  }
  await rest(1100); // so that a second login gets another token
  return stage;
}

async function observe(node, { key, tokens }) {
  const seen = { users: {}, key, tokens };
  for (const user of users)
    for (const password of passwords) {
      const account = await node.request("POST", "/api/v1/login", { user, password }).catch(() => null);
      if (!account) continue;
      const client = await node.connect(account.token);
      seen.users[user] = { password, status: client.session.status, ...(await observeUser(client)) };
      break;
    }
  if (!key) return seen;
  seen.accounts = await observeAccounts(await node.connect(key));
  seen.keys = (await node.request("GET", "/api/v1/admin/keys")).keys.map(row => row.name);
  return seen;
}

/// Lets the build restart on a copy of the data, and records what its users then see.
async function observeCopy(nodes, stage) {
  const copies = nodes.map(node => new EarlyNode(`${node.data}.copy`, node.number, node.isClustered));
  for (const copy of copies) {
    execFileSync("cp", ["-a", nodes[copy.number].data, copy.data]);
    copy.launch();
  }
  await Promise.all(copies.map(copy => copy.ready()));
  await rest(5000); // for the updates that shards send each other
  const seen = await observe(copies[0], stage);
  await Promise.all(copies.map(copy => copy.end("SIGKILL")));
  return seen;
}

async function startNodes(dir, count) {
  const nodes = Array.from({ length: count }, (_, i) => new EarlyNode(join(dir, `data-${i}`), i, count > 1));
  for (const node of nodes) {
    node.launch();
    await node.ready();
  }
  const isSettled = async () => {
    const cluster = await nodes[0].request("GET", "/api/v1/admin/cluster");
    return cluster.unsettled === 0 && cluster.nodes.every(row => row.replicas > 0 && row.replicas === row.placed);
  };
  if (count > 1) await until("the shards to be placed", isSettled, { ms: 120000, pause: 500 });
  return nodes;
}

async function freeze(name, count, isKilled) {
  const dir = mkdtempSync(join(tmpdir(), "early-"));
  const nodes = await startNodes(dir, count);
  // The last node of a cluster stops early, so its replicas are outdated.
  const running = count > 1 ? nodes.slice(0, -1) : nodes;
  const stage = await setStage(nodes[0]);
  const team = await tellBeginning(stage);
  if (count > 1) await nodes.at(-1).end("SIGTERM");
  if (isKilled) for (const node of running) await node.attachDebugger();
  await rest(count > 1 ? 8000 : 0);
  const conversations = { team, groups: await tellMiddle(stage) };
  await rest(2000);
  if (isKilled) await Promise.all(running.map(node => node.freezeApplier()));
  const ending = Promise.allSettled(tellEnding(stage, conversations));
  await (isKilled ? rest(4000) : ending.then(() => rest(2000)));
  if (!isKilled) await stage.request("POST", "/api/v1/admin/backup", { dir: join(dir, "backup") });
  await Promise.all(running.map(node => node.end(isKilled ? "SIGKILL" : "SIGTERM")));
  const seen = await observeCopy(nodes, stage);
  // RocksDB's text logs name the machine.
  execFileSync("find", [dir, "-name", "LOG*", "-delete"]);
  const names = readdirSync(dir).filter(entry => !entry.endsWith(".copy"));
  const archive = fileURLToPath(new URL(`../../early_builds/schema_${schema}_${name}.tar.xz`, import.meta.url));
  pack(archive, dir, names, { ...seen, ...conversations });
  rmSync(dir, { recursive: true });
  console.log(basename(archive));
}

await freeze("clean", 1, false);
await freeze("killed", 1, true);
await freeze("cluster", 4, true);
process.exit(0);
