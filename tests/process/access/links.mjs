// The rows and columns of the second table "When access ends": what ends an account's links and its address.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { enroll } from "../lib/authenticator.mjs";
import { call, password_hash } from "../lib/back_end.mjs";
import { password } from "../lib/node.mjs";

const newPassword = "another horse staple";

/// An account with an address, which tracks how its owner logs in.
export class Owner {
  user = `u${randomUUID().slice(0, 8)}`;
  address = `${this.user}@example.com`;
  password = password;
  recoveryCodes = [];

  constructor(scene) {
    this.scene = scene;
  }

  /// Creates the account as an import does. Only a claimed account's address is confirmed.
  async create({ isClaimed }) {
    if (!isClaimed) return this.put({ origin: "import", email: this.address });
    await this.scene.node.register(this.user);
    await this.confirm(this.address);
  }

  async logIn() {
    const { user, password } = this;
    return this.scene.request({ token: "" }, "POST", "login", { user, password, otp: this.recoveryCodes.pop() });
  }

  async request(...request) {
    return this.scene.request(await this.logIn(), ...request);
  }

  put(fields, key = this.scene.author) {
    return this.scene.command(key, "user.put", { user: this.user, ...fields });
  }

  /// Returns the body for `email.confirm`.
  async askToConfirm(address) {
    await this.request("POST", "email", { address });
    return { address, code: (await this.scene.smtp.take(address)).fields.email_code };
  }

  async confirm(address) {
    await this.request("POST", "email/confirm", await this.askToConfirm(address));
  }

  /// Returns the HTTP status.
  async reset(code) {
    const { status } = await this.scene.node.post(`/api/v1/resets/${code}`, { password: newPassword });
    if (status === 200) this.password = newPassword;
    return status;
  }

  /// Returns the cell of the column "Email address".
  async describeAddress() {
    const { email, email_confirmed } = await this.scene.command(this.scene.author, "user.info", { user: this.user });
    if (!email) return "removed";
    if (email === this.address) return email_confirmed ? "kept" : "unconfirmed";
    assert.match((await this.scene.smtp.take(this.address)).text, /no longer uses this address/);
    return "replaced";
  }
}

async function activationLink({ scene, user, address }) {
  await scene.operate("POST", "activations", { email: true });
  const { activation } = (await scene.smtp.take(address)).fields;
  return async () => (await scene.node.post("/api/v1/register", { user, password, activation })).status;
}

async function confirmationLink(owner) {
  const link = await owner.askToConfirm(`next.${owner.address}`);
  return async () => (await call(owner.scene.node, (await owner.logIn()).token, "POST", "email/confirm", link)).status;
}

async function mailedResetLink(owner) {
  await owner.scene.node.post("/api/v1/resets", { user: owner.user });
  const { reset } = (await owner.scene.smtp.take(owner.address)).fields;
  return () => owner.reset(reset);
}

async function adminResetLink(owner) {
  const { code } = await owner.scene.command(owner.scene.author, "user.reset", { user: owner.user });
  return () => owner.reset(code);
}

/// Each function issues a link, and returns a function that opens it and returns the HTTP status.
export const links = {
  "Activation link": activationLink,
  "Confirmation link": confirmationLink,
  "Reset link by email": mailedResetLink,
  "Reset link from an admin": adminResetLink,
};

const expectSuccess = async open => assert([200, 201].includes(await open()));
const resetWith = issue => async owner => expectSuccess(await issue(owner));
const byBackend = (op, fields) => owner => owner.scene.command(owner.scene.author, op, { user: owner.user, ...fields });

const changePassword = keeps => async owner => {
  const keep_email = keeps ? owner.address : undefined;
  await owner.request("POST", "password", { password, new_password: newPassword, keep_email });
  owner.password = newPassword;
};

async function setUpTwoFactor(owner) {
  owner.recoveryCodes = (await enroll(owner.scene.node, { user: owner.user, password })).recovery_codes;
}

/// `end(owner, open)` makes the event happen. `prepare(owner)` runs before the link is issued.
export const linkEvents = {
  "The link is used": { end: (_, open) => expectSuccess(open) },
  Logout: { end: owner => owner.request("POST", "logout") },
  "Logout of all other sessions": { end: owner => owner.request("DELETE", "logins/others") },
  "Logout everywhere": { end: owner => owner.request("POST", "logout", { everywhere: true }) },
  "An admin ends all sessions": { end: byBackend("user.logout") },
  "Password change": { end: changePassword(false) },
  "Password change, and the user confirms the address": { end: changePassword(true) },
  "Password reset by email": { end: resetWith(mailedResetLink) },
  "Password reset with an admin's link": { end: resetWith(adminResetLink) },
  "A backend sets the password": {
    async end(owner) {
      await owner.put({ password_hash });
      owner.password = "password";
    },
  },
  "The user sets up 2FA": { end: setUpTwoFactor },
  "An operator resets 2FA": {
    prepare: setUpTwoFactor,
    end: ({ scene, user }) => scene.operate("DELETE", `users/${user}/second-factor`),
  },
  "The account is disabled, and enabled again": {
    async end(owner) {
      for (const disabled of [true, false]) await owner.put({ disabled });
    },
  },
  "The account is erased": { end: byBackend("user.remove", { messages: "erase" }) },
  "The user confirms another address": { end: owner => owner.confirm(`other.${owner.address}`) },
  "The user removes the address": { end: owner => owner.request("POST", "email", { address: "" }) },
  "An admin replaces the address": { end: byBackend("user.put", { email: "admin@example.com" }) },
  "An admin replaces the address, and restores it": {
    async end(owner) {
      for (const email of ["admin@example.com", owner.address]) await owner.put({ email });
    },
  },
  "`key revoke`, for the key that set the address": {
    async prepare(owner) {
      owner.address = `keyed.${owner.address}`;
      await owner.put({ email: owner.address }, await owner.scene.addKey(`key.${owner.user}`));
    },
    end: ({ scene, user }) => scene.operate("POST", `keys/key.${user}/revoke`),
  },
  "`key retire`, for the secret that created the link": {
    async end({ scene }) {
      await scene.operate("POST", "keys/author/rotate");
      await scene.operate("POST", "keys/author/retire");
    },
  },
  "`token-key rotate --now`": { end: ({ scene }) => scene.operate("POST", "token-key/rotate", { now: true }) },
};
