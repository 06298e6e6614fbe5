// Simulates the kubelets and the DNS of Kubernetes. Each pod is a real caucusd process with the
// pod's arguments, environment, user, volumes and probes, in its own root directory and network
// namespace.
import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { chmodSync, chownSync, mkdirSync, openSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { binary } from "../lib/node.mjs";
import { rest } from "../lib/wait.mjs";

const imageEnv = Object.fromEntries(
  readFileSync(new URL("../../../Dockerfile", import.meta.url), "utf8")
    .match(/^ENV (.*\\\n)*.*/m)[0]
    .match(/\w+=\S+/g)
    .map(pair => pair.split("=")),
);

/// Resolves a field reference of the Kubernetes downward API.
function fieldOf({ metadata }, path) {
  const [, field, key] = path.match(/^metadata\.(\w+)(?:\['(.*)'\])?$/);
  return key ? (metadata[field][key] ?? "") : metadata[field];
}

class Container {
  isReady = false;
  /// The process of the preStop hook, and its stderr so far.
  hook;
  hookOutput = "";
  #spec;
  #enter; // the command prefix for entering the container
  #aliveAt = null; // when the startup or liveness probe last passed

  /// `mounts` maps container paths to host directories. `wrap` enters the network namespace and a
  /// new mount namespace, so the mounts never appear on the host.
  constructor(pod, { root, mounts, wrap, ip }) {
    [this.#spec] = pod.spec.containers;
    this.ip = ip;
    const { runAsUser, runAsGroup } = pod.spec.securityContext;
    const env = { ...imageEnv };
    for (const { name, valueFrom } of this.#spec.env) env[name] = fieldOf(pod, valueFrom.fieldRef.fieldPath);
    const script = Object.entries(mounts).map(([path, from]) => `mount --rbind --mkdir '${from}' "$0${path}"`);
    this.#enter = [
      ...wrap,
      "sh",
      "-ec",
      `${script.join(";")}; exec chroot --userspec=${runAsUser}:${runAsGroup} "$0" env -i "$@"`,
      root,
      ...Object.entries(env).map(pair => pair.join("=")),
    ];
    const args = this.#spec.args.map(arg => arg.replace(/\$\((\w+)\)/g, (_, name) => env[name]));
    const log = openSync(`${root}.log`, "a");
    this.process = spawn(this.#enter[0], [...this.#enter.slice(1), "caucusd", ...args], {
      stdio: ["ignore", log, log],
    });
  }

  /// Like `kubectl exec`. Returns the output, whatever the exit code is.
  async exec(...command) {
    const { stdout, stderr } = await promisify(execFile)(this.#enter[0], [...this.#enter.slice(1), ...command]).catch(
      error => error,
    );
    return stdout + stderr;
  }

  /// Starts the preStop hook on the first call. Returns whether the hook has ended.
  runHook() {
    if (!this.hook) {
      this.hook = spawn(this.#enter[0], [...this.#enter.slice(1), ...this.#spec.lifecycle.preStop.exec.command]);
      this.hook.stderr.on("data", bytes => (this.hookOutput += bytes));
    }
    return this.hook.exitCode !== null;
  }

  /// Runs the probes. Throws if a real kubelet would restart the container.
  async probe() {
    const { startupProbe, livenessProbe, readinessProbe } = this.#spec;
    if (await this.#passes(this.#aliveAt ? livenessProbe : startupProbe)) this.#aliveAt = Date.now();
    if (!this.#aliveAt) return;
    const { periodSeconds, failureThreshold } = livenessProbe;
    assert(Date.now() - this.#aliveAt < 1000 * periodSeconds * failureThreshold, "the liveness probe fails");
    this.isReady = await this.#passes(readinessProbe);
  }

  #passes({ httpGet, timeoutSeconds }) {
    const { containerPort } = this.#spec.ports.find(({ name }) => name === httpGet.port);
    return fetch(`http://${this.ip}:${containerPort}${httpGet.path}`, {
      signal: AbortSignal.timeout(1000 * timeoutSeconds),
    })
      .then(reply => reply.text().then(() => reply.ok))
      .catch(() => false);
  }
}

export class Kubelet {
  /// The containers by pod name.
  containers = new Map();
  /// An async callback that receives a container before the container gets SIGTERM.
  beforeStop = () => {};
  /// Called with the folder of a persistent volume before its pod starts.
  beforeMount = () => {};
  /// The names of pods that stay Pending instead of starting.
  pending = new Set();
  runsHooks = true;
  #options;
  #starts = 0;
  #isStopped = false;

  /// `addresses` is the number of namespaces in `network`. New pods use them round-robin.
  constructor({ api, network, addresses, dir }) {
    this.#options = { api, network, addresses, dir };
    mkdirSync(join(dir, "etc"));
    writeFileSync(join(dir, "etc/nsswitch.conf"), "hosts: files\n");
    writeFileSync(join(dir, "etc/host.conf"), "multi on\n");
  }

  /// Resolves after `stop`. Rejects if a node fails.
  async run() {
    try {
      for (; !this.#isStopped; await rest(200)) {
        await this.#publishNames();
        for (const pod of (await this.#options.api.ask("GET", "pods")).items)
          if (pod.spec.nodeName) await this.#sync(pod);
      }
    } finally {
      for (const { process, hook } of this.containers.values()) {
        process.kill("SIGKILL");
        hook?.kill("SIGKILL");
      }
    }
  }

  stop() {
    this.#isStopped = true;
  }

  async #sync(pod) {
    const { api } = this.#options;
    const { name, deletionTimestamp } = pod.metadata;
    if (!this.containers.has(name)) {
      if (this.pending.has(name)) return deletionTimestamp && api.ask("DELETE", `pods/${name}?gracePeriodSeconds=0`);
      this.containers.set(name, await this.#start(pod));
    }
    const container = this.containers.get(name);
    const { process, ip } = container;
    if (process.killed && process.exitCode === 0) {
      this.containers.delete(name);
      return api.ask("DELETE", `pods/${name}?gracePeriodSeconds=0`);
    }
    assert.equal(process.exitCode ?? process.signalCode, null, `${name} has ended`);
    if (deletionTimestamp) {
      assert(Date.now() < Date.parse(deletionTimestamp), `${name} overruns its grace period`);
      if (process.killed || (this.runsHooks && !container.runHook())) return;
      await this.beforeStop(container);
      container.isReady = false;
      return process.kill();
    }
    await container.probe();
    const status = container.isReady ? "True" : "False";
    if (status !== pod.status.conditions?.find(({ type }) => type === "Ready")?.status)
      await api.ask("PATCH", `pods/${name}/status`, {
        status: {
          phase: "Running",
          podIP: ip,
          podIPs: [{ ip }],
          conditions: [{ type: "Ready", status }],
        },
      });
  }

  async #start(pod) {
    const { network, addresses, dir } = this.#options;
    const mounts = { "/etc": join(dir, "etc"), [imageEnv.PATH]: dirname(binary) };
    for (const path of ["/usr", "/lib", "/lib64", "/dev", "/proc"]) mounts[path] = path;
    for (const { name, mountPath } of pod.spec.containers[0].volumeMounts)
      mounts[mountPath] = await this.#prepareVolume(pod, name);
    const taken = [...this.containers.values()].map(({ ip }) => ip);
    let index;
    do index = this.#starts++ % addresses;
    while (taken.includes(network.host(index)));
    return new Container(pod, {
      root: join(dir, pod.metadata.name),
      mounts,
      wrap: network.wrap(index),
      ip: network.host(index),
    });
  }

  async #prepareVolume({ metadata, spec }, name) {
    const { secret } = spec.volumes.find(volume => volume.name === name);
    const directory = join(this.#options.dir, `${name}-${metadata.name}`);
    if (!secret) this.beforeMount(directory);
    mkdirSync(directory, { recursive: true });
    chownSync(directory, 0, spec.securityContext.fsGroup);
    chmodSync(directory, secret ? 0o750 : 0o2770);
    const { data = {} } = secret ? await this.#options.api.ask("GET", `secrets/${secret.secretName}`) : {};
    for (const [key, value] of Object.entries(data))
      writeFileSync(join(directory, key), value, { encoding: "base64", mode: secret.defaultMode });
    return directory;
  }

  /// Writes the names of headless services into the pods' /etc/hosts.
  async #publishNames() {
    const { api, dir } = this.#options;
    const { items } = await api.ask(
      "GET",
      "/apis/discovery.k8s.io/v1/endpointslices?labelSelector=service.kubernetes.io/headless",
    );
    const lines = items.flatMap(({ metadata, endpoints }) => {
      const service = metadata.labels["kubernetes.io/service-name"];
      return (endpoints ?? [])
        .filter(({ conditions }) => conditions.ready)
        .map(({ addresses, hostname }) => `${addresses[0]} ${hostname}.${service} ${service}\n`);
    });
    writeFileSync(join(dir, "hosts"), lines.join(""));
    renameSync(join(dir, "hosts"), join(dir, "etc/hosts"));
  }
}
