// Runs the control plane of Kubernetes at its usual ports: etcd, the API server, the
// controllers and the scheduler.
import { execFile, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { openSync, readFileSync, writeFileSync } from "node:fs";
import { request } from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { keyPair } from "../lib/keys.mjs";
import { until } from "../lib/wait.mjs";

const server = "https://127.0.0.1:6443";

export class ControlPlane {
  #dir;
  #token = randomUUID();
  #programs = [];

  /// Data and logs are stored in `dir`.
  constructor(dir) {
    this.#dir = dir;
  }

  async start() {
    const write = (name, content) => writeFileSync(join(this.#dir, name), content);
    write("tokens", `${this.#token},admin,1,system:masters`);
    write("accounts.key", keyPair("rsa").privateKey.export({ type: "pkcs1", format: "pem" }));
    write(
      "kubeconfig",
      JSON.stringify({
        clusters: [{ name: "test", cluster: { server, "certificate-authority": "apiserver.crt" } }],
        users: [{ name: "test", user: { token: this.#token } }],
        contexts: [{ name: "test", context: { cluster: "test", user: "test" } }],
        "current-context": "test",
      }),
    );
    this.#spawn("etcd");
    // The feature gate PodTopologyLabelsAdmission is on by default from Kubernetes 1.35.
    this.#spawn(
      "kube-apiserver",
      "--etcd-servers=http://127.0.0.1:2379",
      "--cert-dir=.",
      "--advertise-address=192.0.2.1",
      "--bind-address=127.0.0.1",
      "--token-auth-file=tokens",
      "--service-account-issuer=test",
      "--service-account-key-file=accounts.key",
      "--service-account-signing-key-file=accounts.key",
      "--disable-admission-plugins=TaintNodesByCondition", // the fake kubelets send no heartbeats
      "--feature-gates=PodTopologyLabelsAdmission=true",
    );
    await until("the API server", () => this.ask("GET", "/api/v1/namespaces/default").catch(() => null));
    const common = ["--kubeconfig=kubeconfig", "--leader-elect=false", "--secure-port=0"];
    this.#spawn("kube-scheduler", ...common);
    this.#spawn(
      "kube-controller-manager",
      ...common,
      "--controllers=statefulset,disruption,endpointslice,serviceaccount,persistentvolume-binder",
    );
  }

  #spawn(program, ...args) {
    const log = openSync(join(this.#dir, `${program}.log`), "a");
    this.#programs.push(spawn(program, args, { cwd: this.#dir, stdio: ["ignore", log, log] }));
  }

  /// Returns the body of a successful response, or throws. A relative `path` is in the namespace
  /// "default".
  async ask(method, path, body) {
    const content = body ? JSON.stringify(body) : "";
    const [reply] = await once(
      request(new URL(path, `${server}/api/v1/namespaces/default/`), {
        method,
        ca: readFileSync(join(this.#dir, "apiserver.crt")),
        headers: {
          authorization: `Bearer ${this.#token}`,
          "content-type": method === "PATCH" ? "application/merge-patch+json" : "application/json",
        },
      }).end(content),
      "response",
    );
    const response = JSON.parse(await text(reply));
    if (reply.statusCode >= 300) throw new Error(`${method} ${path}: ${response.message}`);
    return response;
  }

  helm(...args) {
    const result = promisify(execFile)("helm", ["--kubeconfig", join(this.#dir, "kubeconfig"), ...args], {
      env: { PATH: process.env.PATH, HOME: this.#dir },
    });
    this.#programs.push(result.child);
    return result;
  }

  stop() {
    for (const program of this.#programs) program.kill("SIGKILL");
  }
}
