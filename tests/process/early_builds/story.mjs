// What the users of an early build do before its data is archived. `stage` is described in freeze.mjs.
import { passwords } from "./observe.mjs";

const text = words => ({ text: words });
const device = (name, url) => ({ device: name, kind: "webhook", url, secret: "s".repeat(16) });

async function createGroup(client, title, members, more = {}) {
  return (await client.ask("conv.create", { kind: "group", title, members, ...more })).conv;
}

async function say(client, conv, cid, more = {}) {
  return (await client.ask("msg.send", { conv, cid, body: text(`${cid} ✓`), ...more })).seq;
}

/// Every kind of entry, in orders that the final state does not reveal.
async function tellHistory({ ann, bob, cyd, dee, eve }, schema) {
  const conv = await createGroup(ann, "First title", ["bob", "cyd", "eve"]);
  const first = await say(ann, conv, "first", { mentions: ["bob", "nobody"] });
  const edited = await say(bob, conv, "edited");
  const deleted = await say(cyd, conv, "deleted", { mentions: ["ann"] });
  for (const words of ["one", "two", "one"]) await bob.ask("msg.edit", { conv, seq: edited, body: text(words) });
  await cyd.ask("msg.edit", { conv, seq: deleted, body: text("a secret") });
  for (const [client, seq, reaction, on] of [
    [bob, first, "👍", true],
    [cyd, first, "🎉", true],
    [ann, first, "👍", true],
    [cyd, first, "🎉", false],
    [ann, deleted, "👀", true],
  ])
    await client.ask("msg.react", { conv, seq, reaction, on });
  if (schema === 6) for (const seq of [deleted, edited, first]) await ann.ask("msg.pin", { conv, seq });
  await ann.ask("msg.delete", { conv, seq: deleted });
  await say(eve, conv, "by a former member");
  await ann.ask("conv.remove", { conv, members: ["eve", "cyd"] });
  await ann.ask("conv.add", { conv, members: ["cyd", "dee"] });
  await ann.ask("conv.update", { conv, members: ["bob"], role: "owner" });
  await bob.ask("conv.update", { conv, members: ["ann", "cyd"], role: "admin" });
  await ann.ask("conv.update", { conv, title: "Second title", open: true });
  await ann.ask("conv.update", { conv, title: "Team", open: false, data: { colour: "red" } });
  for (let i = 0; i < 105; ++i) await say(i % 3 ? ann : bob, conv, `line ${i}`);
  await dee.ask("mark.read", { conv, seq: 60 });
  await dee.ask("mark.delivered", { conv, seq: 70 });
  await cyd.ask("presence.set", { status: "invisible" });
  await cyd.ask("mark.read", { conv, seq: 50 });
  return conv;
}

async function tellSmallConversations({ ann, bob, cyd, dee, eve }) {
  const direct = async (client, peer) => (await client.ask("conv.create", { kind: "direct", members: [peer] })).conv;
  await say(bob, await direct(ann, "bob").then(() => direct(bob, "ann")), "hello");
  await say(ann, await direct(ann, "ann"), "a note");
  await direct(eve, "ann"); // opened by one user, and empty
  await direct(eve, "bob").then(() => direct(bob, "eve")); // opened by both
  const abandoned = await createGroup(dee, "Abandoned", [], { open: true });
  await say(dee, abandoned, "anybody?");
  await dee.ask("conv.leave", { conv: abandoned });
  await eve.ask("conv.join", { conv: abandoned }); // which makes her its owner
  await createGroup(cyd, "Empty", ["dee"]);
}

/// Only schema 6 has backends.
async function tellBackend(stage) {
  const { service, ann } = stage.clients;
  await service.ask("user.put", { user: "dee", role: "admin", name: "Dee Admin", data: { team: 7 } });
  await service.ask("user.put", { user: "gone", disabled: true });
  const crowd = Array.from({ length: 101 }, (_, i) => `Crowd.${i}`);
  await Promise.all(crowd.map(user => service.ask("user.put", { user })));
  await service.ask("conv.put", { conv: "a:crowd", title: "Crowd", members: crowd.slice(1) });
  await service.ask("conv.add", { conv: "a:crowd", members: ["ann", "bob"] });
  await service.ask("conv.add", { conv: "a:crowd", members: [crowd[0]] });
  await say(ann, "a:crowd", "to a large group");
  for (const conv of ["a:reused", "a:deleted", "a:doomed"]) {
    await service.ask("conv.put", { conv, title: "Before", members: ["ann", "cyd"] });
    await say(service, conv, "by a backend");
  }
  for (const conv of ["a:reused", "a:deleted"]) await service.ask("conv.delete", { conv });
  await service.ask("conv.put", { conv: "a:reused", title: "After", members: ["ann", "bob"], data: { order: 1 } });
  const messages = [1, 2].map(i => ({ from: "gone", ts: 1e12 + i, cid: `old ${i}`, body: text(`imported ${i}`) }));
  await service.ask("msg.import", { conv: "a:reused", messages });
  await service.ask("msg.delete", { conv: "a:reused", seq: 4 });
  await say(ann, "a:reused", "after the import");
  await stage.request("PUT", "/api/v1/webhooks/audit", { url: stage.receiver, types: ["conv.added"] });
}

/// Returns the group that `tellEnding` changes.
export async function tellBeginning(stage) {
  const { clients, schema } = stage;
  const { ann, eve } = clients;
  const team = await tellHistory(clients, schema);
  await tellSmallConversations(clients);
  for (const user of ["bob", "cyd"]) await ann.ask("contact.add", { user });
  for (const name of ["phone", "tablet"]) await eve.ask("push.register", device(name, stage.receiver));
  await stage.request("POST", "/api/v1/logout", {}, await stage.logIn("ann", "revoked"));
  if (schema === 6) await tellBackend(stage);
  return team;
}

/// Returns more groups for `tellEnding`.
export async function tellMiddle({ clients: { ann, bob } }) {
  const groups = [];
  for (let i = 0; i < 5; ++i) {
    groups.push(await createGroup(ann, `Group ${i}`, ["bob", "cyd"], { open: i === 0 }));
    await say(bob, groups[i], "before the end");
  }
  return groups;
}

/// Starts every kind of change at once, and returns their promises. A frozen node answers none.
export function tellEnding(stage, { team, groups }) {
  const { ann, bob, cyd, dee, eve, service } = stage.clients;
  const pending = [
    say(ann, team, "last words", { mentions: ["dee"] }),
    say(bob, team, "edited"), // a retry
    bob.ask("msg.edit", { conv: team, seq: 2, body: text("the last edit"), cid: "edit" }),
    ann.ask("msg.delete", { conv: team, seq: 40 }),
    dee.ask("msg.react", { conv: team, seq: 1, reaction: "👍" }),
    dee.ask("mark.read", { conv: team, seq: 80 }),
    dee.ask("conv.join", { conv: groups[0] }),
    ann.ask("conv.remove", { conv: groups[1], members: ["cyd"] }),
    ann.ask("conv.update", { conv: groups[2], members: ["bob"], role: "admin" }),
    ann.ask("conv.update", { conv: groups[3], title: "Renamed" }),
    cyd.ask("msg.delete", { conv: groups[4], seq: 1 }), // not hers, so it is rejected
    say(eve, "d:ann:eve", "the first message"),
    createGroup(bob, "Late", ["dee"]),
    cyd.ask("conv.create", { kind: "direct", members: ["dee"] }),
    ann.ask("contact.remove", { user: "cyd" }),
    bob.ask("contact.add", { user: "ann" }),
    eve.ask("push.unregister", { device: "tablet" }),
    eve.ask("push.register", device("laptop", stage.receiver)),
    stage.request("POST", "/api/v1/register", { user: "late", password: passwords[0] }),
    stage.request("POST", "/api/v1/password", { password: passwords[0], new_password: passwords[1] }, stage.tokens.bob),
  ];
  if (!service) return pending;
  return pending.concat(
    ann.ask("msg.pin", { conv: team, seq: 1, on: false }),
    dee.ask("presence.set", { status: "busy" }),
    service.ask("user.put", { user: "cyd", name: "Cyd Renamed" }),
    service.ask("conv.delete", { conv: "a:doomed" }),
    service.ask("conv.put", { conv: "a:deleted", members: ["dee"] }),
    service.ask("msg.import", { conv: "a:reused", messages: [{ from: "ann", ts: 1e12, cid: "3", body: text("3") }] }),
    stage.request("POST", "/api/v1/admin/keys", { name: "late-key", role: "service" }),
  );
}
