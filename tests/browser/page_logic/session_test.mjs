// Tests a web client session that is shared by several tabs, without a browser.

import assert from "node:assert/strict";
import { beforeEach, describe, it } from "node:test";

import { Emitter } from "../../../clients/javascript/client/emitter.js";

const items = new Map();
globalThis.localStorage = {
  getItem: key => items.get(key) ?? null,
  setItem: (key, value) => items.set(key, value),
  removeItem: key => items.delete(key),
};

/** The tokens that were revoked. */
const revoked = [];
globalThis.fetch = async (_url, { headers }) => {
  revoked.push(headers.Authorization.replace("Bearer ", ""));
  return Response.json({});
};

const { remember, rememberedSession } = await import("../../../web/api.js");
const { Session } = await import("../../../web/session.js");

const sessionOf = (user, token) => ({ user, token, expires_ms: Date.now() + 1e9 });

/** Opens a tab for Anna, who logged in with the token "first". */
function openTab() {
  const client = new Emitter();
  client.close = () => {};
  const ended = [];
  const session = new Session(remember(sessionOf("anna", "first")), client, { onEnd: expired => ended.push(expired) });
  return { session, ended, renew: token => client.emit("token", sessionOf("anna", token)) };
}

it("an SSO session that release 1.1 stored has no password", () => {
  remember(JSON.parse('{"user":"anna","token":"t","expires_ms":9e12,"usesSignOn":true}'));
  assert.equal(new Session(rememberedSession(), new Emitter(), {}).hasPassword, false);
});

describe("a logout", () => {
  beforeEach(() => {
    items.clear();
    revoked.length = 0;
  });

  it("ends the session of all tabs, also if each has its own token", () => {
    const [one, two] = [openTab(), openTab()];
    one.renew("of-one");
    two.renew("of-two");
    one.session.logOut();
    assert.equal(rememberedSession(), null);
    two.session.followOut(); // the browser notifies the other tab
    assert.deepEqual([one.ended, two.ended], [[false], [false]]);
    assert.deepEqual(revoked, ["of-one", "of-two"]);
  });

  it("also revokes a token that arrives a moment later", () => {
    const { session, renew } = openTab();
    session.logOut();
    renew("late");
    assert.equal(rememberedSession(), null);
    assert.deepEqual(revoked, ["first", "late"]);
  });

  it("keeps the session of another user", () => {
    const { session } = openTab();
    remember(sessionOf("ben", "of-ben"));
    session.logOut();
    assert.equal(rememberedSession().user, "ben");
  });
});
