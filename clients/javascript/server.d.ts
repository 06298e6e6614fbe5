// Types of server.js, whose comments say more.

import type { Ack, Body, Change, ConversationRow, Data, Message, Page, Token,
              UserRole } from "./types.js";

export * from "./types.js";

export interface ServerOptions {
  /** The server's address, such as "http://127.0.0.1:8080". */
  url: string;
  /** From `caucus admin key add`. */
  key: string;
  /** Acts for this user. */
  user?: string;
  /** How long a request is tried again. */
  patienceMs?: number;
  fetch?: typeof globalThis.fetch;
}

export interface User {
  user: string;
  name: string;
  role: UserRole;
  disabled: boolean;
  claimed: boolean;
  origin?: string;
  created: number;
  last_seen: number;
  data?: Data;
}

/** Changes of people and conversations that are no entries of a log. */
export interface OtherEvent {
  ev: "conv.added" | "conv.removed" | "user.changed";
  conv?: string;
  user?: string;
  [field: string]: unknown;
}

export type FeedEvent =
  ((Message & { ev: "message" }) | Change | OtherEvent) & { cursor: string };

export class CaucusServer {
  constructor(options: ServerOptions);
  asUser(user: string): CaucusServer;

  putUser(user: string, fields?: { name?: string; data?: Data; role?: UserRole;
                                   disabled?: boolean;
                                   password_hash?: string; origin?: string }):
    Promise<User & { is_new?: true }>;
  user(user: string): Promise<User>;
  users(options?: { after?: string; limit?: number }):
    Promise<{ users: User[]; next?: string }>;
  token(user: string, options?: { ttl_s?: number }): Promise<Token>;

  putConversation(conv: string, fields?: {
    title?: string; members?: string[]; open?: boolean; data?: Data }):
    Promise<{ conv: string; created: boolean }>;
  conversation(conv: string): Promise<ConversationRow>;
  deleteConversation(conv: string): Promise<object>;
  addMember(conv: string, user: string): Promise<object>;
  removeMember(conv: string, user: string): Promise<object>;

  send(conv: string, body: Body,
       options?: { cid?: string; mentions?: string[]; from?: string }): Promise<Ack>;
  messages(conv: string, options?: { before?: number; after?: number;
                                     limit?: number; entries?: boolean }):
    Promise<Page>;
  importMessages(conv: string, messages: {
    from: string; ts: number; cid: string; body: Body; mentions?: string[] }[]):
    Promise<number>;
  command(op: string, fields?: object): Promise<any>;
  events(options?: { after?: string; types?: string[];
                     save?(cursor: string): unknown }):
    AsyncGenerator<FeedEvent, never>;
}

/** Returns the header `webhook-signature`. */
export function signWebhook(
  secret: string, message: { id: string; timestamp: number | string },
  body: string | Uint8Array): Promise<string>;
/** Returns the content, or throws a CaucusError `bad_signature`. */
export function verifyWebhook(
  secret: string,
  headers: Headers | Record<string, string | string[] | undefined>,
  body: string | Uint8Array, nowMs?: number): Promise<any>;
