// Simulated users who upload, send, search and delete files while nodes fail. Checks that no
// acknowledged file is lost, and that no deleted file reappears.
import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { mint } from "../token.mjs";
import { addressOf, download, upload } from "../uploads.mjs";
import { parallel, rest, until } from "../wait.mjs";
import { Roamer } from "./roamer.mjs";

const pauseMs = 2000;
const tokenSeconds = 7 * 24 * 3600; // longer than any soak
const sha256 = bytes => createHash("sha256").update(bytes).digest("hex");

export class Sharers {
  #cluster;
  #users;
  #working;
  #over = false;
  /// [{ person, id, hash, word, seq?, isDeleted? }]. A file without `seq` was uploaded but never sent.
  #files = [];

  static async begin(cluster, random) {
    const sharers = new Sharers();
    const [node] = cluster.alive;
    sharers.#cluster = cluster;
    sharers.#users = await Promise.all(
      cluster.nodes.map(async (_, first) => {
        await node.register(`sharer${first}`);
        const roamer = new Roamer(mint(node, `sharer${first}`, tokenSeconds), () => cluster.nodes, { first });
        const { conv } = await roamer.ask("conv.create", { kind: "group", members: [] });
        return { roamer, conv, token: roamer.account.token };
      }),
    );
    sharers.#working = Promise.all(sharers.#users.map(user => sharers.#work(user, random.fork())));
    sharers.#working.catch(() => {}); // `end` reports the error
    return sharers;
  }

  /// Keeps uploading files. One file in four is never sent, and one in four is deleted.
  async #work(user, random) {
    const { roamer, conv } = user;
    for (let n = 0; !this.#over; ++n, await rest(pauseMs)) {
      const file = await this.#upload(user, random);
      this.#files.push(file);
      if (n % 4 === 0) continue;
      const { id, word: text } = file;
      file.seq = (await roamer.ask("msg.send", { conv, cid: text, body: { text }, files: [{ id }] })).seq;
      await until(`a search to find ${text}`, () => this.#isFound(file), { pause: 300 });
      if (n % 4 !== 1) continue;
      await roamer.ask("msg.delete", { conv, seq: file.seq });
      file.isDeleted = true;
    }
  }

  /// Uploads to a random node. Retries use only ready nodes, as a load balancer would, because an upload to a
  /// partitioned node takes 30 s to fail.
  async #upload(user, random) {
    const bytes = randomBytes(1 + random.below(200_000));
    let problem;
    const id = await until(
      () => `an upload: ${problem}`,
      async () => {
        const node = random.pick(this.#cluster.nodes);
        if (problem && !(await node.readiness().catch(() => "")).startsWith("ready")) return undefined;
        return upload(
          node,
          user.token,
          bytes,
          { conv: user.conv },
          { chunkSize: 65_536, retryDelays: [100, 1000] },
        ).catch(error => {
          problem = error;
        });
      },
      { pause: 200 },
    );
    return { user, id, hash: sha256(bytes), word: randomBytes(10).toString("hex") };
  }

  async #isFound({ user, word, seq }) {
    const { messages } = await user.roamer.ask("msg.search", { text: word });
    assert(
      messages.every(message => message.seq === seq),
      `${word} is stored twice`,
    );
    return messages.length > 0;
  }

  /// Rejects if any simulated user has failed so far.
  check() {
    return Promise.race([this.#working, null]);
  }

  /// Stops, and reads every file back. Returns a one-line summary.
  async end() {
    this.#over = true;
    await this.#working;
    const nodes = this.#cluster.alive;
    await parallel(this.#files, 2, (file, i) => this.#check(file, nodes[i % nodes.length]));
    for (const { roamer } of this.#users) roamer.close();
    const deleted = this.#files.filter(file => file.isDeleted).length;
    assert(deleted > 0, "next to nothing was uploaded");
    return `${this.#files.length - deleted} acknowledged files were read back, and ${deleted} deleted ones are gone`;
  }

  async #check(file, node) {
    const {
      user: { token },
      id,
    } = file;
    if (file.isDeleted) {
      assert.equal(await addressOf(node, token, id), undefined, `${id} is back`);
      assert(!(await this.#isFound(file)), `a search finds the deleted ${file.word}`);
      return;
    }
    assert.equal(sha256(await download(node, token, id)), file.hash, `${id} has changed`);
    if (file.seq) await until(`a search to find ${file.word}`, () => this.#isFound(file));
  }
}
