// A fixture with a group on a real node. Anna uses the web client; the other members use plain
// WebSocket connections, which need far less CPU.

import { randomUUID } from "node:crypto";

import { Client } from "../../process/lib/client.mjs";
import { fetch } from "../../process/lib/contract/contract_http.mjs";
import { PASSWORD, User } from "./user.mjs";

export class GroupScene {
  /** name -> Client */
  clients = {};
  /** The commands that Anna's web client has sent. */
  requests = [];
  /** The same commands, as one array for each WebSocket frame. */
  frames = [];

  static async found(scene, title = "Chess club") {
    const group = Object.assign(new GroupScene(), { scene });
    group.session = await group.register("anna", "Anna Lind");
    await group.register("ben", "Ben Okafor");
    await group.register("clara", "Clara Ruiz");
    group.conv = await group.createGroup(title);
    return group;
  }

  async register(key, name) {
    const { url, port } = this.scene.node;
    const account = { user: this.scene.name(key), password: PASSWORD };
    const post = async (path, fields) =>
      (await fetch(`${url}api/v1/${path}`, { method: "POST", body: JSON.stringify(fields) })).json();
    await post("register", { ...account, name });
    const session = await post("login", account);
    this.clients[key] = await Client.open({ ws: `ws://127.0.0.1:${port}/ws` }, session);
    return session;
  }

  async createGroup(title) {
    const members = ["ben", "clara"].map(name => this.scene.name(name));
    return (await this.clients.anna.ask("conv.create", { kind: "group", title, members })).conv;
  }

  ask(name, op, fields) {
    return this.clients[name].ask(op, { conv: this.conv, ...fields });
  }

  /** Sends a message as `name`, and returns its seq. */
  async say(name, text, fields) {
    return (await this.ask(name, "msg.send", { cid: randomUUID(), body: { text }, ...fields })).seq;
  }

  /** Sends "WORD 0", "WORD 1" and so on as Ben, and returns the seqs. */
  async fill(word, count, fieldsOf = () => ({})) {
    const seqs = [];
    for (let i = 0; i < count; ++i) {
      seqs.push(this.say("ben", `${word} ${i}`, fieldsOf(i)));
      if (i % 50 === 49)
        // The node limits the number of commands in flight.
        await Promise.all(seqs);
    }
    return Promise.all(seqs);
  }

  linkTo(seq) {
    return `${this.scene.node.url}#/c/${encodeURIComponent(this.conv)}${seq ? `/${seq}` : ""}`;
  }

  /** Opens the group in Anna's web client, optionally at the message `seq`. The WebSocket connects
   * only after the promise `connectAfter` resolves. */
  async arrive({ seq, loggedIn = true, connectAfter, ...options } = {}) {
    const before = async page => {
      if (connectAfter) await page.routeWebSocket(/ws/, socket => connectAfter.then(() => socket.connectToServer()));
      page.on("websocket", socket =>
        socket.on("framesent", ({ payload }) => {
          this.frames.push([JSON.parse(payload)].flat());
          this.requests.push(...this.frames.at(-1));
        }),
      );
      if (loggedIn)
        await page.addInitScript(
          session => location.host && localStorage.setItem("caucus.session", session),
          JSON.stringify(this.session),
        );
    };
    this.anna = await User.arrive(this.scene.browser, this.linkTo(seq), this.session.user, { before, ...options });
    return this.anna;
  }

  count(op) {
    return this.requests.filter(request => request.op === op).length;
  }

  /** Waits until Anna's web client has scrolled to the message `seq`. */
  async reached(seq) {
    await this.anna.page.waitForFunction(seq => {
      const node = document.querySelector(`.chat [data-seq="${seq}"]:focus`);
      const top = node?.getBoundingClientRect().top;
      return top > 0 && top < innerHeight;
    }, seq);
  }

  /** Scrolls the "Messages" or "Replies" list towards `edge` until the message `seq` is rendered. */
  async scrollUntil(label, edge, seq) {
    await this.anna.page.waitForFunction(
      ([label, edge, seq]) => {
        const list = document.querySelector(`.scroller[aria-label="${label}"]`);
        list.scrollTop = edge === "top" ? 0 : list.scrollHeight;
        return list.querySelector(`[data-seq="${seq}"]`);
      },
      [label, edge, seq],
    );
  }

  async close() {
    await Promise.all(Object.values(this.clients).map(client => client.close()));
    await this.anna?.leave();
  }
}
