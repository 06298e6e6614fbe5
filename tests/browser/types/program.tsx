// Code that the SDK's types must accept or reject. This file is only compiled, never run.

import { type Body, CaucusClient, CaucusError } from "caucus-chat";
import {
  CaucusChat,
  CaucusProvider,
  useConversation,
  useInbox,
  usePresence,
  useReceipts,
  useTyping,
} from "caucus-chat/react";
import { CaucusServer, type CheckRequest, verifyWebhook } from "caucus-chat/server";

interface Offer {
  price?: number;
}
type ShopBody = Body<Offer>;

const server = new CaucusServer<ShopBody>({ url: "", key: process.env.CAUCUS_KEY });
const client = new CaucusClient<ShopBody>({ url: "", ...(await server.token("ann")) });

client.on("messages", ({ messages }) => messages[0].body?.price?.toFixed());
client.on("message", ({ conv, body }) => client.send(conv, { price: body?.price }, { cid: "1" }));
server.send("a:1", {}, undefined, { cid: "1" });
document.createElement("caucus-chat").addEventListener("error", ({ detail }) => detail.code);
// @ts-expect-error: a price is a number
client.send("a:1", { price: "1" });
// @ts-expect-error: the body has no such field
server.asUser("ann").send("a:1", { prize: 1 });
// @ts-expect-error: the option is `ttl_s`
server.token("ann", { ttl: 60 });
// @ts-expect-error: there is no such permission
server.putUser("ann", { rights: { fly: true } });

(await client.request("conv.list")).conversations[0].last?.body?.price?.toFixed();
// @ts-expect-error: the command needs fields
client.request("conv.info");
// @ts-expect-error: the response has no such field
(await server.command("mark.read", { conv: "a:1", seq: 1 })).seq;

for await (const { reaction } of server.events({ types: ["message.reaction"] })) reaction.trim();
for await (const event of server.events()) if (event.ev === "user.changed") event.name.trim();
(await verifyWebhook<CheckRequest<ShopBody>>("", {}, "")).body.price?.toFixed();

for (const entry of client.outbox.all()) if (entry.state === "failed") entry.outcome satisfies CaucusError;
// @ts-expect-error: there is no such code
new CaucusError("refused").code === "denied";

document.querySelector("caucus-chat")!.getToken = async user => user.trim();
document.querySelector("caucus-chat")!.addEventListener("unread", ({ detail }) => detail.count++);
// @ts-expect-error: `getToken` is required
export const chat = <CaucusChat server="" user={null} className="chat" />;

function Price() {
  useReceipts("a:1")[0].read.toFixed(usePresence(useTyping("a:1")[0])?.last_seen);
  // @ts-expect-error: a snapshot cannot change
  useInbox().pop();
  return <p>{useConversation<ShopBody>("a:1")?.messages[0].body?.price?.toFixed()}</p>;
}

export const page = (
  <CaucusProvider client={client}>
    <Price />
  </CaucusProvider>
);
