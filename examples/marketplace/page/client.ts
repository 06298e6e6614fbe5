// The connection to Caucus, with tokens from our own back end.

import { CaucusClient } from "caucus-chat";

/** The body of our messages. Only the seller has the right to send a `price`. */
export type ShopBody = { text?: string; price?: number };

export const me = new URLSearchParams(location.search).get("user") ?? "ann";

async function renewToken(): Promise<{ token: string; base: string }> {
  const reply = await fetch(`/chat-token?user=${encodeURIComponent(me)}`, { method: "POST" });
  return reply.json();
}

const session = await renewToken();
export const base = session.base;
export const client = new CaucusClient<ShopBody>(
  { url: `${base.replace("http", "ws")}/ws`, token: session.token, renewToken });
client.connect();
