// A cluster with known messages and uploads, and the faults that can strike it.
import assert from "node:assert/strict";
import { randomBytes, randomUUID } from "node:crypto";
import { cpSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Album } from "../../files/album.mjs";
import { adminAt } from "../caucus.mjs";
import { Client } from "../client.mjs";
import { Cluster } from "../cluster.mjs";
import { deleteMessageRow, flipBit, flipStoredText, scrub } from "../damage.mjs";
import { readAll } from "../log.mjs";
import { tempDir } from "../node.mjs";
import { adminToken } from "../token.mjs";
import { parallel, until } from "../wait.mjs";

/// Faults that leave the node running, and that a scrub finds.
const latentFaults = ["corrupt", "differs"];
/// `terminated`: the state machine meets a corrupt block. `unopenable`: the node cannot start.
/// `emptied`: the node restarts without its data directory, which still exists. `lost`: the machine is gone.
const outages = ["terminated", "unopenable", "rolledBack", "down", "emptied", "lost"];
export const faultKinds = [...latentFaults, ...outages];

const edited = " (edited)";

export class Site {
  cluster = new Cluster();
  place = tempDir();
  backups = join(this.place, "backups");
  /// The texts of each conversation.
  sent = new Map();
  /// The machines that no longer exist.
  lost = new Set();
  /// The data directories that were moved aside, by the node id that they belong to.
  aside = new Map();
  hasLostUploads = false;
  #probes = []; // conversations without damage

  /// With `isGrown`, node 0 begins alone, and keeps the uploads in its data directory. With `isBackedUp`, a backup
  /// has the uploads, but not all messages.
  async start(size, isGrown, isBackedUp) {
    Object.assign(this, { isGrown, isBackedUp });
    const { cluster } = this;
    if (isGrown) await (await this.launch({ begins: true })).ready();
    else for (let i = 0; i < size; ++i) await this.launch({ expect: size });
    await cluster.ready();
    const [first] = cluster.nodes;
    this.album = await Album.begin(first);
    for (let i = 0; i < 2; ++i) await this.album.add(first);
    if (isBackedUp) await until("a backup", async () => (await adminAt(first, "backup")).code === 0);
    while (cluster.nodes.length < size) await this.launch();
    await cluster.ready();
    await cluster.settled();
    // The guide removes this option once the cluster exists.
    for (const node of cluster.nodes) node.args = node.args.filter(arg => !arg.startsWith("--bootstrap-expect"));
    for (let i = 0; i < 4; ++i) this.#probes.push(await this.#createGroup(first));
    await this.write(first);
  }

  launch(options) {
    const args = ["--backup-to", this.backups];
    return this.cluster.launch({ ...options, args, files: this.isGrown ? null : undefined });
  }

  remove() {
    return Promise.all(this.cluster.alive.map(node => node.kill()))
      .then(() => this.cluster.remove())
      .finally(() => rmSync(this.place, { recursive: true }));
  }

  /// The machine that has, or had, this node id. Undefined until a new node has logged its id.
  machine(id) {
    return this.cluster.nodes.find(node =>
      new RegExp(`msg=listening .* node=${id} `).test(node.said.slice(node.epoch)),
    );
  }

  /// Leaves the stopped node without a data directory, and returns the old one.
  moveAside(node) {
    const old = join(this.place, randomUUID());
    renameSync(node.data, old);
    if (!this.aside.has(node.number)) this.aside.set(node.number, old);
    return old;
  }

  // -- data -------------------------------------------------------------------

  async #createGroup(node) {
    const { conv } = await this.album.ask(node, "conv.create", { kind: "group", title: "t", members: [] });
    this.sent.set(conv, []);
    return conv;
  }

  async #send(node, conv, count, bytes) {
    const client = await Client.open(node, this.album.account);
    try {
      for (let i = 0; i < count; ++i) {
        const text = randomBytes(bytes).toString("base64");
        await client.send(conv, text);
        this.sent.get(conv).push(text);
      }
    } finally {
      client.terminate();
    }
  }

  /// Sends a message to several shards.
  write(node) {
    return parallel(this.#probes, this.#probes.length, conv => this.#send(node, conv, 1, 30));
  }

  /// Returns a new conversation with a replica on `victim`, and enough text for several blocks of an SST file.
  async #fillReplicaOf(victim) {
    for (;;) {
      const conv = await this.#createGroup(victim);
      await this.#send(victim, conv, 1, 30);
      const { text } = await adminAt(victim, "explain", conv, "1");
      if (!new RegExp(`^in shard .*node ${victim.number} `, "m").test(text)) continue;
      await this.#send(victim, conv, 10, 3000);
      await this.cluster.status(victim); // waits for the followers
      return conv;
    }
  }

  /// Checks that every node serves every message and upload.
  async checkData() {
    for (const node of this.cluster.alive) {
      const client = await Client.open(node, this.album.account);
      try {
        for (const [conv, texts] of this.sent) {
          await client.ask("msg.history", { conv, limit: 1, linearizable: true });
          const found = (await readAll(client, conv)).inOrder().filter(({ ev = "message" }) => ev === "message");
          assert.deepEqual(
            found.flatMap(message => message.body?.text?.replace(edited, "") ?? []),
            texts,
          );
        }
      } finally {
        client.terminate();
      }
      if (!this.hasLostUploads) await this.album.check(node);
    }
  }

  // -- faults -----------------------------------------------------------------

  /// `faults` maps node ids to kinds. Messages are also sent after the first outage, so that only two replicas have them.
  async strike(faults) {
    const victims = Object.entries(faults)
      .map(([id, kind]) => ({ node: this.machine(id), kind }))
      .sort((a, b) => (b.kind === "terminated") - (a.kind === "terminated")); // needs a quorum
    for (const victim of victims) await this.#prepare(victim);
    const healthy = this.cluster.nodes.find(node => !(node.number in faults));
    if (victims.some(({ kind }) => latentFaults.includes(kind))) await this.#scrubUntilFound(victims);
    for (const [index, victim] of victims.filter(({ kind }) => outages.includes(kind)).entries()) {
      await this.#cause(victim, healthy);
      if (index === 0) await healthy.ready().then(() => this.write(healthy));
    }
  }

  async #prepare(victim) {
    const { node, kind } = victim;
    if (kind === "rolledBack") {
      await node.kill();
      victim.snapshot = join(this.place, randomUUID());
      cpSync(node.data, victim.snapshot, { recursive: true });
      await node.up();
      await this.write(node);
      await this.cluster.status(node); // waits until the node has stored the messages
    } else if (kind === "terminated" || latentFaults.includes(kind)) {
      const conv = (victim.conv = await this.#fillReplicaOf(node));
      await node.kill();
      await node.up(); // turns the write-ahead log into SST files
      await node.kill();
      if (kind === "differs") deleteMessageRow(node, conv, 6);
      else flipStoredText(node, this.sent.get(conv)[5].slice(100, 108));
      node.launch();
      await until("the node to be ready or to exit", async () => !node.alive || (await node.isReady()));
    }
  }

  #scrubUntilFound(victims) {
    const isFound = ({ node, kind }) =>
      !latentFaults.includes(kind) || /msg=(database_corrupt|replica_differs)|is damaged|storage: /.test(node.said);
    return until("a scrub to find the damage", async () => {
      await adminAt(this.cluster.alive[0], "scrub");
      return victims.every(isFound);
    });
  }

  async #cause({ node, kind, conv, snapshot }, healthy) {
    if (kind === "terminated") {
      const edit = { conv, seq: 6, body: { text: this.sent.get(conv)[5] + edited } };
      await until(
        "the edit to terminate the node",
        () => {
          if (node.alive) this.album.ask(healthy, "msg.edit", edit).catch(() => {}); // the quorum may end
          return !node.alive;
        },
        { pause: 500 },
      );
      return this.#checkNamedCorrupt(node, healthy);
    }
    await node.kill();
    if (kind === "unopenable") {
      const manifest = readFileSync(join(node.data, "db", "CURRENT"), "utf8").trim();
      flipBit(join(node.data, "db", manifest), 10);
      node.launch();
      await until("the node to exit", () => !node.alive);
      await this.#checkNamedCorrupt(node, healthy);
    } else if (kind === "rolledBack") {
      rmSync(node.data, { recursive: true });
      renameSync(snapshot, node.data);
      node.launch();
      await node.prints(/msg=quarantined/);
    } else if (kind === "emptied") {
      this.moveAside(node);
      node.launch();
    } else if (kind === "lost") {
      rmSync(node.data, { recursive: true });
      this.lost.add(node);
      this.hasLostUploads ||= this.isGrown && !this.isBackedUp && node.number === 0;
    }
  }

  async #checkNamedCorrupt(node, healthy) {
    await until(
      () => `the advice in:\n${node.said}`,
      () => node.said.includes("follow the steps of 'caucus admin status'"),
      { ms: 5000 },
    );
    const reply = await fetch(`${healthy.http}/api/v1/admin/cluster`, {
      headers: { authorization: `Bearer ${adminToken(healthy)}` },
    });
    const { problems } = await reply.json();
    assert.match(
      problems.join("\n"),
      new RegExp(`node ${node.number} \\S+ cannot run, because its database is corrupt`),
    );
  }

  async checkScrub() {
    const { code, text } = await scrub(this.cluster.alive[0]);
    if (code === 0 || !this.hasLostUploads) return assert.equal(code, 0, text);
    // No disk or backup holds those uploads, so the scrub must name them, and nothing else.
    const findings = text.split("\n").filter(line => /^node \d+: (DAMAGED|NOT)/.test(line));
    assert(findings.length > 0, text);
    for (const line of findings) assert.match(line, /: DAMAGED: the upload \S+ is missing/);
  }
}
