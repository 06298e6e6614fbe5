// Counts the presence events that logins cause, with the real SDK.
import { randomUUID } from "node:crypto";
import WebSocket from "ws";
import { CaucusClient } from "../../../../clients/javascript/caucus.js";
import { addKey } from "../back_end.mjs";
import { Client } from "../client.mjs";
import { mint } from "../token.mjs";
import { parallel, until } from "../wait.mjs";

/// Creates `groupsEach` lists of group chats, and returns them. Each chat has `groupSize` members, and each user is in
/// one chat per list.
async function createGroups(service, users, { groupsEach, groupSize }) {
  const count = users.length / groupSize;
  const layers = Array.from({ length: groupsEach }, (_, layer) =>
    Array.from({ length: count }, (_, group) => ({
      conv: `a:${service.user}-${layer}-${group}`,
      members: users.filter((_, i) => (i + layer * Math.floor(i / count)) % count === group),
    })),
  );
  await parallel(users, 16, user => service.ask("user.put", { user, restricted: false }));
  await parallel(layers.flat(), 4, group => service.ask("conv.put", group));
  await parallel(users, 4, user =>
    until(
      `the list of ${user}`,
      async () => (await service.ask("conv.list", { as: user })).conversations.length === groupsEach,
    ),
  );
  return layers;
}

/// Connects and opens the group, as the web client does.
async function logIn({ client, group, online }, counts) {
  const take = rows => rows.forEach(({ user, status }) => status === "online" && online.add(user));
  for (const name of ["presence", "presence.batch"])
    client.on(name, event => {
      ++counts.events;
      counts.bytes += JSON.stringify(event).length;
      take(event.presence ?? [event]);
    });
  client.connect();
  await until("the login", () => client.state === "online", { pause: 5 });
  await client.watchGroup(group.conv);
  take((await client.members(group.conv, { limit: 100 })).members);
}

/// Connects `userCount` users, each of whom opens one group. `groupSize` must be at most 100 and
/// divide `userCount`. Returns the presence traffic per login as {events, bytes}, measured until all
/// users see their whole group online.
export async function countLoginPresence(node, { userCount, groupsEach, groupSize }) {
  const name = `p${randomUUID().slice(0, 8)}`;
  const token = await addKey(node, name);
  const service = await until("the key", () => Client.open(node, { user: name, token }).catch(() => null));
  const users = Array.from({ length: userCount }, (_, i) => `${name}-${i}`);
  const layers = await createGroups(service, users, { groupsEach, groupSize }).finally(() => service.terminate());
  const sessions = users.map((user, i) => ({
    client: new CaucusClient({ url: node.ws, token: mint(node, user).token, WebSocket }),
    group: layers[i % groupsEach].find(({ members }) => members.includes(user)),
    online: new Set(),
  }));
  const counts = { events: 0, bytes: 0 };
  try {
    await parallel(sessions, 4, session => logIn(session, counts));
    await until("everybody to see their group online", () => sessions.every(({ online }) => online.size === groupSize));
    return { events: counts.events / userCount, bytes: counts.bytes / userCount };
  } finally {
    for (const { client } of sessions) client.close();
  }
}
