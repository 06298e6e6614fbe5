// Simulated users who connect to and disconnect from all nodes. Each user has one connection at a
// time and few conversations, so most nodes are not subscribed to that user.
//
// A connection never polls for missing messages or presence. It relies on `sync` and on events, and
// queries again only after `resync`. So anything that is missing at a check was silently lost by
// the cluster.
import { Client, Gone } from "../client.mjs";
import { mint } from "../token.mjs";
import { Late, parallel, rest, until } from "../wait.mjs";

const COUNT = 15;
const STAY_MS = 3000; // maximum connection lifetime
const AWAY_MS = 5000; // maximum time between two connections

/// The state that one connection has received.
class Session {
  #early = new Set(); // "conv seq" of the events received after a gap
  #heardAt = new Map(); // user -> the value of `#presenceEvents` at that user's last presence event
  #presenceEvents = 0;
  #mustSync = true;
  #told = new Map(); // user -> [{ status, source, ms }], the newest last
  resyncs = 0;

  /// `known` maps each conversation to the seq up to which nothing is missing.
  constructor(client, known, watched) {
    Object.assign(this, { client, known, watched, began: Date.now() });
    client
      .when(
        "the end of the session",
        () => {
          for (const event of client.events.splice(0)) this.#take(event);
        },
        2 ** 31 - 1,
      )
      .catch(error => (this.end = error));
  }

  toString() {
    const { user, node } = this.client.session;
    return `${user} (at node ${node} for ${Date.now() - this.began} ms, ${this.resyncs} resyncs)`;
  }

  statusOf(user) {
    return this.#told.get(user)?.at(-1).status ?? "offline";
  }

  /// Describes the presence updates that this connection received for `user`, for failure messages.
  trailOf(user) {
    return (
      (this.#told.get(user) ?? []).map(({ status, source, ms }) => `${status} by ${source} at ${ms} ms`).join(", ") ||
      "nothing"
    );
  }

  /// Describes the messages in `acked` that this connection has not received.
  lacks(acked) {
    return [...this.known]
      .filter(([conv, seq]) => seq < acked.get(conv))
      .map(([conv, seq]) => `${this} lacks ${seq + 1} of ${conv}`);
  }

  /// Sends the queries with which a client catches up after connecting and after a `resync` event.
  async catchUp() {
    if (this.end) throw this.end;
    const resyncs = this.resyncs;
    if (!this.#mustSync) return;
    await this.#sync();
    await this.#askPresence("presence.watch", { users: [this.watched] }, "presence");
    await this.#askPresence("contact.list", {}, "contacts");
    for (const conv of this.known.keys()) {
      if (conv.startsWith("g:")) await this.client.ask("presence.watch", { conv });
      await this.#askPresence("conv.members", { conv }, "members");
    }
    this.#mustSync = this.resyncs > resyncs;
  }

  async #sync() {
    const since = Object.fromEntries(this.known);
    let after;
    do {
      const page = await this.client.ask("sync", { since, after });
      for (const { conv, head } of page.conversations) this.#learn(conv, head);
      after = page.next;
    } while (after);
  }

  /// Queries presence. An event that arrives before the response may be newer, so the event wins.
  async #askPresence(op, fields, list) {
    const asked = this.#presenceEvents;
    for (const { user, status } of (await this.client.ask(op, fields))[list])
      if (!(this.#heardAt.get(user) > asked)) this.#note(user, status, op);
  }

  #take(event) {
    if (event.ev === "message") {
      this.#early.add(`${event.conv} ${event.seq}`);
      this.#learn(event.conv, 0);
    } else if (event.ev === "heads") {
      for (const [conv, head] of Object.entries(event.heads)) this.#learn(conv, head);
    } else if (event.ev.startsWith("presence")) {
      for (const { user, status } of event.presence ?? [event]) {
        this.#note(user, status, event.ev);
        this.#heardAt.set(user, ++this.#presenceEvents);
      }
    } else if (event.ev === "resync") {
      ++this.resyncs;
      this.#mustSync = true;
    }
  }

  #note(user, status, source) {
    this.#told.set(user, [...(this.#told.get(user)?.slice(-3) ?? []), { status, source, ms: Date.now() - this.began }]);
  }

  #learn(conv, head) {
    let seq = Math.max(head, this.known.get(conv));
    while (this.#early.delete(`${conv} ${seq + 1}`)) ++seq;
    this.known.set(conv, seq);
  }
}

export class Visitors {
  #acked = new Map(); // conv -> the highest seq that was acknowledged
  #visitors; // [{ user, known, watched, sees: Map(user -> why), session }]
  #paused = false; // suspends connects, disconnects and status changes
  #over = false;
  #failure = null;
  #sessions = 0;

  /// Creates the users. Each user chats with two neighbours and in one group, has one contact, and
  /// subscribes to the presence of an unrelated user. Every third user stays connected as long as
  /// the node is up.
  static async begin(cluster, random) {
    const all = Object.assign(new Visitors(), { cluster });
    const users = Array.from({ length: COUNT }, (_, i) => `visitor${i}`);
    await parallel(["observer", ...users], 8, user => cluster.nodes[0].register(user));
    all.#visitors = users.map(user => ({ user, known: new Map(), sees: new Map() }));
    await parallel(users, 4, (_, i) => all.#introduce(i));
    await parallel(all.#visitors, 4, visitor => all.#awaitList(visitor));
    all.running = all.#visitors.map((visitor, i) =>
      all.#comeAndGo(visitor, random.fork(), i % 3 === 0).catch(error => (all.#failure ??= error)),
    );
    return all;
  }

  #open(node, user) {
    return Client.open(node, mint(node, user));
  }

  async #introduce(i) {
    const at = distance => this.#visitors[(i + distance) % COUNT];
    const client = await this.#open(this.cluster.nodes[0], at(0).user);
    const create = async (kind, members) => {
      const { conv } = await client.ask("conv.create", { kind, members: members.slice(1).map(({ user }) => user) });
      this.#acked.set(conv, (await client.send(conv, "hello")).seq);
      for (const member of members) {
        member.known.set(conv, 0);
        for (const other of members) if (other !== member) member.sees.set(other.user, kind);
      }
    };
    await create("direct", [at(0), at(1)]);
    if (i % 3 === 0) await create("group", [at(0), at(1), at(2)]);
    await client.ask("contact.add", { user: at(5).user });
    at(0).watched = at(7).user;
    at(0).sees.set(at(5).user, "contact").set(at(7).user, "watched");
    await client.close();
  }

  /// Waits for the user's conversation list, which is updated asynchronously.
  async #awaitList({ user, known }) {
    const client = await this.#open(this.cluster.nodes[0], user);
    await until(
      `the conversations of ${user}`,
      async () => (await client.ask("conv.list")).conversations.length === known.size,
    );
    await client.close();
  }

  async #comeAndGo(visitor, random, stays) {
    while (!this.#over) {
      await rest(random.below(stays ? 200 : AWAY_MS));
      if (this.#paused && !stays) continue;
      const client = await this.#open(random.pick(this.cluster.nodes), visitor.user).catch(() => null); // the node is down, or has no leader for the user
      if (!client) continue;
      ++this.#sessions;
      visitor.session = new Session(client, visitor.known, visitor.watched);
      try {
        await this.#visit(visitor.session, random, stays);
      } catch (error) {
        if (!(error instanceof Gone || error instanceof Late)) throw error;
      } finally {
        visitor.session = null;
        client.terminate();
      }
    }
  }

  /// Most connections close only after receiving everything that was acknowledged while they were
  /// open. A connection that missed a message therefore stays open until the next check.
  async #visit(session, random, stays) {
    const end = stays ? Infinity : Date.now() + random.below(STAY_MS);
    const patient = random.chance(0.7);
    let due;
    while (!this.#over) {
      await this.#act(session, random).catch(error => {
        if (!error.retry) throw error;
      });
      await rest(random.below(400));
      if (Date.now() < end || this.#paused) continue;
      due ??= new Map(this.#acked);
      if (!patient || session.lacks(due).length === 0) return;
    }
  }

  async #act(session, random) {
    await session.catchUp();
    if (this.#paused) return;
    if (random.chance(0.1))
      return session.client.ask("presence.set", { status: random.pick(["online", "away", "busy"]) });
    const conv = random.pick([...session.known.keys()]);
    const { seq } = await session.client.send(conv, "hello");
    this.#acked.set(conv, Math.max(seq, this.#acked.get(conv)));
  }

  /// Pauses the users, and waits until each connection has all its messages and the correct
  /// presence of every user that it follows. Call this only while no fault is active.
  async check() {
    this.#paused = true;
    const observer = await until("the observer's session", () =>
      this.#open(this.cluster.nodes[0], "observer").catch(error => (error.retry ? null : Promise.reject(error))),
    );
    let problems;
    try {
      await until(
        () => `the sessions to know everything:\n${problems.join("\n")}`,
        async () => (problems = await this.#problems(observer)).length === 0,
        { pause: 200 },
      );
    } finally {
      observer.terminate();
      this.#paused = false;
    }
  }

  async #problems(observer) {
    if (this.#failure) throw this.#failure;
    const { presence } = await observer
      .ask("presence.watch", { users: this.#visitors.map(({ user }) => user) })
      .catch(error => (error.retry ? {} : Promise.reject(error)));
    if (!presence) return ["presence.watch has no answer"];
    const truth = new Map(presence.map(({ user, status }) => [user, status]));
    return this.#visitors.flatMap(({ user, session, sees }) => {
      const found =
        (truth.get(user) === "offline") === !session
          ? []
          : [`${session ?? `${user} (no session)`} is ${truth.get(user)} in its shard`];
      if (!session) return found;
      for (const [other, why] of sees)
        if (session.statusOf(other) !== truth.get(other))
          found.push(
            `${session} does not show ${other} (${why}) as ${truth.get(other)}; it heard ${session.trailOf(other)}`,
          );
      return [...found, ...session.lacks(this.#acked)];
    });
  }

  /// Closes all connections, and returns how many were opened in total.
  async close() {
    this.#over = true;
    for (const { session } of this.#visitors) session?.client.terminate();
    await Promise.all(this.running);
    return this.#sessions;
  }
}
