// Creates many users cheaply through an external JWT issuer. The node creates such a user on the
// first request, without the password hashing of a registration.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { exchange } from "../contract/contract_http.mjs";
import { tempDir } from "../node.mjs";
import { claims, sign } from "../token.mjs";
import { parallel } from "../wait.mjs";

export class Crowd {
  #secret = randomBytes(48);
  #dir = tempDir();

  constructor() {
    writeFileSync(join(this.#dir, "secret"), this.#secret.toString("base64"), { mode: 0o600 });
  }

  /// The arguments of a node that accepts these users.
  get args() {
    return ["--jwt-issuer", `issuer=crowd,secret64=${join(this.#dir, "secret")}`];
  }

  account(user) {
    const token = sign({ ...claims(user, 3600), iss: "crowd" }, this.#secret);
    return { user, token };
  }

  /// Makes the node create these users. The responses are not validated against openapi.yaml, which
  /// would cost CPU.
  async create(node, users) {
    await parallel(users, 50, async user => {
      const headers = { authorization: `Bearer ${this.account(user).token}` };
      assert.equal((await exchange(`${node.http}/api/v1/sync`, { headers })).status, 200, user);
    });
  }

  remove() {
    rmSync(this.#dir, { recursive: true, force: true });
  }
}
