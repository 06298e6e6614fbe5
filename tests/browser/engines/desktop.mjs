// A virtual X11 desktop. Its keyboard and mouse events pass through the browser's input method and
// focus handling, which WebDriver's simulated events bypass.

import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir } from "node:fs/promises";
import { networkInterfaces } from "node:os";
import { dirname } from "node:path";
import { promisify } from "node:util";

import { longMs, within } from "../../process/lib/wait.mjs";

export class Desktop {
  /** The output of all started programs. */
  log = "";
  #env = { ...process.env, GTK_IM_MODULE: "gtk-im-context-simple", NO_AT_BRIDGE: "1" };

  async start() {
    assert.deepEqual(networkInterfaces(), {}, "this suite needs its own namespaces: run ./dev check browsers");
    await this.#ip("link set lo up");
    // Browsers report that they are offline unless an interface other than loopback has a route.
    await this.#ip("link add near type veth peer name far");
    await this.#ip("address add 192.0.2.1/24 dev near");
    await this.setOnline(true);
    const server = this.launch("Xvfb", "-displayfd 1 -nolisten unix -noreset -screen 0 1280x900x24".split(" "));
    this.#env.DISPLAY = `:${Number(await within(longMs, () => this.log, once(server.stdout, "data")))}`;
    this.launch("openbox");
  }

  /** Starts a program, which runs until the suite's PID namespace ends. */
  launch(program, args = [], env = {}) {
    const child = spawn(program, args, { env: { ...this.#env, ...env }, stdio: ["ignore", "pipe", "pipe"] });
    for (const output of [child.stdout, child.stderr]) output.on("data", text => (this.log += text)).unref();
    child.unref();
    return child;
  }

  async setOnline(isOnline) {
    for (const name of ["near", "far"]) await this.#ip(`link set ${name} ${isOnline ? "up" : "down"}`);
    if (isOnline) await this.#ip("route replace default via 192.0.2.2");
  }

  /** Types text. A line break presses Enter. */
  type(text) {
    return this.#run("xdotool", "type", text.replaceAll("\n", "\r"));
  }

  /** Presses keys in turn, such as "ctrl+z" and "Return". */
  press(...keys) {
    return this.#run("xdotool", "key", ...keys);
  }

  moveMouse({ x, y }) {
    return this.#run("xdotool", "mousemove", Math.round(x), Math.round(y));
  }

  click() {
    return this.#run("xdotool", "click", 1);
  }

  wheelUp() {
    return this.#run("xdotool", "click", "--repeat", 3, "--delay", 20, 4);
  }

  async saveScreenshot(path) {
    await mkdir(dirname(path), { recursive: true });
    await this.#run("scrot", "--overwrite", path);
  }

  #ip(command) {
    return this.#run("ip", ...command.split(" "));
  }

  #run(program, ...args) {
    return promisify(execFile)(program, args.map(String), { env: this.#env });
  }
}
