// Simulated users who stream messages to each other with the JavaScript SDK while nodes fail.
// Checks that text which a reader has seen is never lost, duplicated or reordered.
import assert from "node:assert/strict";
import WebSocket from "ws";
import { CaucusClient } from "../../../../clients/javascript/caucus.js";
import { mint } from "../token.mjs";
import { rest, until } from "../wait.mjs";

const users = ["streamer0", "streamer1", "streamer2"];
const pauseMs = 100;
/// Every message is a prefix of this word list.
const words = Array.from({ length: 200 }, (_, i) => `${i}ü🙂 `);
const fullText = words.join("");

async function* speak(count) {
  for (const word of words.slice(0, count)) {
    yield word;
    await rest(pauseMs);
  }
}

export class Streamers {
  #users; // [{ client, seen: seq -> message }]
  #conv;
  #working;
  #over = false;
  #problems = [];
  #written = new Map(); // seq -> text
  #interrupted = 0;

  static async begin(cluster, random) {
    const streamers = new Streamers();
    streamers.#users = await Promise.all(users.map((user, i) => streamers.#connect(cluster, user, i)));
    const clients = streamers.#users.map(({ client }) => client);
    streamers.#conv = (await clients[0].create({ kind: "group", members: users.slice(1) })).conv;
    await Promise.all(clients.map(client => client.known(streamers.#conv)));
    streamers.#working = Promise.all(clients.map(client => streamers.#write(client, random.fork())));
    streamers.#working.catch(() => {}); // `end` reports the error
    return streamers;
  }

  async #connect({ nodes }, user, first) {
    await nodes[0].register(user);
    const client = new CaucusClient({
      WebSocket,
      renewToken: () => mint(nodes[0], user),
      url: nodes.map((_, i) => nodes[(first + i) % nodes.length].ws),
    });
    const seen = new Map();
    client.on("messages", ({ messages }) => messages.forEach(message => this.#check(seen, message)));
    client.on("stream", ({ message }) => this.#check(seen, message));
    client.connect();
    await until(`${user} to connect`, () => client.state === "online");
    return { client, seen };
  }

  #check(seen, message) {
    const {
      seq,
      body: { text },
    } = message;
    const before = seen.get(seq)?.body.text ?? "";
    if (!fullText.startsWith(text) || !text.startsWith(before))
      this.#problems.push(`message ${seq} was "${before}", and is now "${text}"`);
    seen.set(seq, message);
  }

  async #write(client, random) {
    while (!this.#over) {
      const count = 1 + random.below(words.length);
      // Tolerate a failed stream, because an outage may outlast the SDK's retries.
      const outcome = await client.stream(this.#conv, speak(count)).catch(error => assert(error.retry, error));
      if (outcome?.status === "done") this.#written.set(outcome.seq, words.slice(0, count).join(""));
      else ++this.#interrupted;
    }
  }

  /// Rejects if any simulated user has failed so far.
  async check() {
    await Promise.race([this.#working, null]);
    assert.deepEqual(this.#problems, []);
  }

  /// Stops, and checks that everybody has every message. Returns a one-line summary.
  async end() {
    this.#over = true;
    await this.#working;
    for (const { client, seen } of this.#users) {
      for (const [seq, text] of this.#written) {
        await until(`${client.me} to see the end of ${seq}`, () => seen.get(seq)?.stream === "done");
        assert.equal(seen.get(seq).body.text, text);
      }
      client.close();
    }
    assert.deepEqual(this.#problems, []);
    assert(this.#written.size > this.#interrupted, "most streams were interrupted");
    return `${this.#written.size} streamed messages reached every reader intact, and ${
      this.#interrupted
    } were interrupted`;
  }
}
