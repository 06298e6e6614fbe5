// Simulated users with two devices each, which run the real JavaScript SDK and the web client's
// state logic. The devices send, read, change notification levels and members, and go offline.
// `check` compares each device's state with the server's.
import assert from "node:assert/strict";
import WebSocket from "ws";
import { CaucusClient, CaucusError } from "../../../../clients/javascript/caucus.js";
import { Store } from "../../../../web/state/store.js";
import { Client, Gone, Rejected } from "../client.mjs";
import { mint } from "../token.mjs";
import { parallel, until } from "../wait.mjs";

const users = ["owner", "device-ann", "device-bob"];
const busyCount = 6;
/// The number of idle conversations that the group owner and Ann share, which is more than fits on the
/// first page of their lists.
const quietCount = 110;
const comparedLines = 50;
/// The time limit for a device to match the server. It is shorter than the interval of the SDK's
/// periodic `sync`, which would repair incorrect state and hide the bug.
const agreeMs = 25000;

const newestOwn = ({ log }, me) => log.lines.findLast(line => line.from === me && line.body);

/// The random actions. Each receives { client, store, conversation, conv, random }.
const actions = [
  ({ store, conv, random }) => store.send(`text ${random.below(1e6)}`, undefined, { conv }),
  ({ client, conv }) => client.send(conv, { text: "look" }, users),
  ({ client, conv, conversation, random }) =>
    client.edit(conv, newestOwn(conversation, client.me)?.seq ?? 1, { text: `${random.next()}` }),
  ({ client, conv, conversation }) => client.deleteMessage(conv, newestOwn(conversation, client.me)?.seq ?? 1),
  ({ client, conv, conversation, random }) => client.react(conv, conversation.last?.seq ?? 1, "👍", random.chance(0.6)),
  ({ client, conv, conversation: { last } }) => last && client.markRead(conv, last.seq),
  ({ client, conv, conversation: { last } }) => last && client.markUnread(conv, last.seq),
  ({ client, conv, random }) => client.setNotify(conv, random.pick(["all", "mentions", "nothing"])),
  ({ client, conv, random }) => client.update(conv, { title: `title ${random.below(1e6)}` }),
  ({ client, conv }) => client.addMembers(conv, users),
  ({ client, conv, random }) => client.removeMembers(conv, [random.pick(users.slice(1))]),
  ({ client, conv, random }) => client.setRole(conv, [random.pick(users.slice(1))], random.pick(["admin", "member"])),
  ({ store, conv }) => store.open(conv),
];

const lineOf = ({ seq, id, body, deleted, reactions }) => ({ seq, id, body, deleted, reactions });

/// Extracts the fields to compare, from an item of the server's conversation list or from an SDK
/// Conversation with these fields added.
function summaryOf({ title, role, members, head, read, delivered, unread, unread_from, notify, last }) {
  return {
    title,
    role,
    members,
    head,
    read,
    delivered,
    unread,
    unread_from: unread_from ?? null,
    notify: notify ?? null,
    last: last ? lineOf(last) : null,
  };
}

async function listAll(witness) {
  const rows = new Map();
  let after;
  do {
    const page = await witness.ask("conv.list", { limit: 100, ...(after && { after }) });
    page.conversations.forEach(row => rows.set(row.conv, row));
    after = page.next;
  } while (after);
  return rows;
}

async function compareConversation(conversation, row, witness) {
  const { conv, log, unread, unreadFrom, last } = conversation;
  assert(row, `the user is no longer in ${conv}`);
  assert.deepEqual(
    { [conv]: summaryOf({ ...conversation, head: log.seen, unread, last, unread_from: unreadFrom }) },
    { [conv]: summaryOf(row) },
  );
  if (log.base === log.seen) return;
  const { messages } = await witness.ask("msg.history", { conv, limit: comparedLines, linearizable: true });
  assert.deepEqual(
    { [conv]: log.lines.slice(-comparedLines).map(lineOf) },
    { [conv]: messages.filter(({ seq }) => seq > log.base).map(lineOf) },
  );
}

/// Compares the members of the open conversation, and the receipts for the user's latest message.
async function compareMembers(store, witness) {
  const { conv } = store.current;
  // The node sends no receipts for messages from before the user rejoined.
  const joined =
    store.current.log.lines.findLast(({ ev, members }) => ev === "conv.member_added" && members.includes(store.me))
      ?.seq ?? 0;
  const own = newestOwn(store.current, store.me)?.seq;
  const seq = own > joined ? own : 0;
  const ticksOf = ([user, { role, read, delivered }]) =>
    [user, role, ...(user === store.me ? [] : [read >= seq, delivered >= seq])].join();
  const { members } = await witness.ask("conv.members", { conv });
  assert.deepEqual(
    { [conv]: [...(store.membersOf(conv) ?? [])].map(ticksOf).sort() },
    { [conv]: members.map(row => ticksOf([row.user, row])).sort() },
  );
}

export class Devices {
  #cluster;
  #random;
  #devices; // [{ user, client, store }]
  #busy;
  #quiet;
  #running = new Set();
  #problems = [];
  #timer = null;
  #acted = 0;

  /// Creates the devices, which stay idle until `start`. Only the `nodes` property of `cluster` is used.
  static async begin(cluster, random) {
    const devices = new Devices();
    devices.#cluster = cluster;
    devices.#random = random;
    const [node] = cluster.nodes;
    await Promise.all(users.map(user => node.register(user)));
    const { client: owner } = await devices.#connect(users[0], 0);
    const create = (length, members) =>
      parallel(Array.from({ length }), 16, async () => (await owner.create({ kind: "group", members })).conv);
    devices.#quiet = await create(quietCount, [users[1]]);
    devices.#busy = await create(busyCount, users.slice(1));
    owner.close();
    devices.#devices = await Promise.all([...users, ...users].map((user, i) => devices.#connect(user, i)));
    return devices;
  }

  async #connect(user, first) {
    const { nodes } = this.#cluster;
    const client = new CaucusClient({
      WebSocket,
      renewToken: () => mint(nodes[0], user),
      url: nodes.map((_, i) => nodes[(first + i) % nodes.length].ws),
    });
    const store = new Store(client);
    client.connect();
    await until(`${user} to connect`, () => client.state === "online");
    return { user, client, store };
  }

  get acted() {
    return this.#acted;
  }

  /// Makes a random device act every `pauseMs`, until `check` or `close` is called.
  start(pauseMs = 50) {
    this.#timer = setInterval(() => {
      const action = this.#act(this.#random.pick(this.#devices), this.#random)
        // A rejection or an unknown outcome is acceptable: the device's state must converge anyway.
        .catch(error => error instanceof CaucusError || this.#problems.push(error))
        .finally(() => this.#running.delete(action));
      this.#running.add(action);
    }, pauseMs);
  }

  async #act({ client, store }, random) {
    if (client.state !== "online") return random.chance(0.2) && void client.connect();
    if (random.chance(0.04)) return client.close();
    const conv = random.pick(random.chance(0.9) ? this.#busy : this.#quiet);
    const conversation = await client.known(conv);
    await random.pick(actions)({ client, store, conversation, conv, random });
    ++this.#acted;
  }

  /// Stops the actions, reconnects all devices, and waits until each device matches the server.
  async check() {
    clearInterval(this.#timer);
    await until("all devices to be online and done", () => {
      this.#devices.forEach(({ client }) => client.connect());
      return this.#running.size === 0 && this.#devices.every(({ client }) => client.state === "online");
    });
    assert.deepEqual(this.#problems, []);
    await Promise.all(
      this.#devices.map((device, i) => {
        let difference;
        return until(
          () => `device ${i} of ${device.user} to agree: ${difference.message}`,
          () =>
            this.#compare(device).then(
              () => true,
              error => {
                if (![assert.AssertionError, Gone, Rejected].some(type => error instanceof type)) throw error;
                difference = error;
              },
            ),
          { ms: agreeMs, pause: 500 },
        );
      }),
    );
  }

  /// Compares a device with the server over a separate connection, so that the comparison does not
  /// update the device.
  async #compare({ user, client, store }) {
    const [node] = this.#cluster.nodes;
    const witness = await Client.open(node, mint(node, user));
    try {
      const rows = await listAll(witness);
      // Every message was sent after the device loaded the first page of its conversation list, so the
      // device must have each conversation that has a message.
      for (const { conv, last } of rows.values())
        if (last || client.hasAllConversations || this.#busy.includes(conv))
          assert(client.conversations.has(conv), `it lacks ${conv}`);
      for (const [conv, conversation] of client.conversations)
        await compareConversation(conversation, rows.get(conv), witness);
      if (store.current) await compareMembers(store, witness);
    } finally {
      witness.terminate();
    }
  }

  close() {
    clearInterval(this.#timer);
    this.#devices.forEach(({ client }) => client.close());
  }
}
