// Creates network namespaces on one bridge. Tests can cut or delay the traffic between nodes, while
// clients in this process still reach each node. Needs root privileges.
import { spawn, spawnSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { longMs, within } from "../wait.mjs";

// An unused MAC address, so that packets sent to it are silently dropped.
const nowhere = "02:00:00:00:00:01";

const mac = (...bytes) => bytes.map(byte => byte.toString(16).padStart(2, "0")).join(":");

function ip(...args) {
  const { status, stderr, error } = spawnSync("ip", args, { encoding: "utf8", timeout: 60000 });
  if (error || status !== 0) throw new Error(`ip ${args.join(" ")}: ${error?.message ?? stderr}`);
}

export class Network {
  #name = `cau${randomInt(1e6)}`;
  #net = `10.${randomInt(64, 256)}.${randomInt(256)}`;
  #cuts = new Set();
  #spaces = [];
  #delayLine; // the process that runs delay_line.py

  /// Returns why this machine cannot create network namespaces; "" if it can.
  static problem() {
    if (process.getuid() !== 0) return "requires root";
    const name = `cau${randomInt(1e6)}`;
    try {
      ip("netns", "add", name);
      ip("-n", name, "link"); // fails if / is not a mount point (chroot)
      return "";
    } catch (error) {
      return error.message;
    } finally {
      spawnSync("ip", ["netns", "del", name]);
    }
  }

  /// Creates the bridge, with an address for this process, and `count`
  /// namespaces.
  constructor(count) {
    try {
      ip("link", "add", this.#name, "type", "bridge");
      ip("addr", "add", `${this.#net}.254/24`, "dev", this.#name);
      ip("link", "set", this.#name, "up");
      for (let i = 0; i < count; ++i) this.#join(i);
    } catch (error) {
      this.remove();
      throw error;
    }
  }

  #join(i) {
    const space = `${this.#name}n${i}`;
    const port = `${this.#name}p${i}`;
    ip("netns", "add", space);
    this.#spaces.push(space);
    ip("link", "add", port, "type", "veth", "peer", "name", "eth0", "netns", space);
    ip("link", "set", port, "master", this.#name, "up");
    ip("-n", space, "addr", "add", `${this.host(i)}/24`, "dev", "eth0");
    ip("-n", space, "link", "set", "eth0", "address", mac(2, 0, 0, 0, 1, i + 1), "up");
    ip("-n", space, "link", "set", "lo", "up");
  }

  host(i) {
    return `${this.#net}.${i + 1}`;
  }

  /// Returns the command prefix that runs a process in namespace `i`.
  wrap(i) {
    return ["ip", "netns", "exec", this.#spaces[i]];
  }

  /// Gives namespace `i` a second interface with the default route. Packets
  /// sent without a choice of interface go there and are lost.
  distract(i) {
    const space = this.#spaces[i];
    ip("-n", space, "link", "add", "other", "type", "bridge");
    ip("-n", space, "addr", "add", "192.0.2.1/24", "dev", "other");
    ip("-n", space, "link", "set", "other", "up");
    ip("-n", space, "route", "add", "default", "dev", "other");
  }

  /// Drops everything that `from` sends to `to`, but not the opposite
  /// direction.
  cut(from, to) {
    this.#divert(from, to, nowhere);
  }

  /// Delays everything that `from` sends to `to` by `ms`, and drops `lossPercent` of it. The opposite direction
  /// is not affected.
  async delay(from, to, ms, lossPercent = 0) {
    if (!this.#delayLine) {
      ip("link", "set", this.#name, "promisc", "on");
      const script = fileURLToPath(new URL("delay_line.py", import.meta.url));
      this.#delayLine = spawn("python3", [script, this.#name], { stdio: ["pipe", "pipe", "inherit"] });
      await within(longMs, "the delay line to start", once(this.#delayLine.stdout, "data"));
    }
    this.#divert(from, to, mac(2, 1, ms >> 8, ms & 255, lossPercent, to + 1));
  }

  #divert(from, to, address) {
    const entry = [this.host(to), "lladdr", address, "dev", "eth0", "nud", "permanent"];
    ip("-n", this.#spaces[from], "neigh", "replace", ...entry);
    this.#cuts.add(`${from} ${to}`);
  }

  /// Removes all partitions and delays.
  heal() {
    for (const cut of this.#cuts) {
      const [from, to] = cut.split(" ").map(Number);
      ip("-n", this.#spaces[from], "neigh", "del", this.host(to), "dev", "eth0");
    }
    this.#cuts.clear();
  }

  /// Removes the namespaces and the bridge. All processes in the namespaces must have exited.
  remove() {
    this.#delayLine?.kill();
    for (const space of this.#spaces) spawnSync("ip", ["netns", "del", space]);
    spawnSync("ip", ["link", "del", this.#name]);
  }
}
