// Types of server.js, whose comments say more.

import type { Ack, Body, Change, ConversationRow, Data, Invite, ListedGroup,
              Message, NotifyLevel, Page, Profile, Report, Token, User,
              UserRole, FileRef, FileLink, UploadedFile, UploadOptions,
              MatchPage, MessageQuery } from "./types.js";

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
  users(options?: { text?: string; after?: string; limit?: number }):
    Promise<{ users: User[]; next?: string }>;
  token(user: string, options?: { ttl_s?: number }): Promise<Token>;

  putConversation(conv: string, fields?: {
    title?: string; members?: string[]; open?: boolean; public?: boolean;
    data?: Data }):
    Promise<{ conv: string; created: boolean }>;
  conversation(conv: string): Promise<ConversationRow>;
  deleteConversation(conv: string): Promise<object>;
  addMember(conv: string, user: string): Promise<object>;
  removeMember(conv: string, user: string): Promise<object>;

  send(conv: string, body: Body,
       options?: { cid?: string; mentions?: string[]; from?: string;
                   reply_to?: number; files?: FileRef[] }): Promise<Ack>;
  upload(conv: string | null, file: Blob, options?: UploadOptions): Promise<UploadedFile>;
  fileLinks(ids: string[]): Promise<{ links: FileLink[] }>;
  messages(conv: string, options?: { before?: number; after?: number;
                                     limit?: number; entries?: boolean;
                                     thread?: number }):
    Promise<Page>;
  importMessages(conv: string, messages: {
    from: string; ts: number; cid: string; body: Body; mentions?: string[];
    reply_to?: number; reactions?: { reaction: string; users: string[] }[];
    pinned?: boolean; files?: FileRef[] }[]):
    Promise<number>;

  setProfile(options?: { name?: string; about?: string; avatar?: string }): Promise<Profile>;
  profiles(users: string[]): Promise<{ profiles: Profile[] }>;
  searchUsers(options?: { text?: string; conv?: string; limit?: number }):
    Promise<{ profiles: Profile[]; more: boolean }>;
  searchMessages(options: MessageQuery): Promise<MatchPage>;
  groups(options?: {
    text?: string; all?: boolean; after?: string; limit?: number }):
    Promise<{ groups: ListedGroup[]; next?: string }>;
  getMessages(conv: string, seqs: number[]):
    Promise<{ messages: Message[]; more: boolean }>;
  setNotify(conv: string, level: NotifyLevel, options?: { until?: number }):
    Promise<object>;
  markUnread(conv: string, seq: number): Promise<object>;
  block(user: string): Promise<object>;
  unblock(user: string): Promise<object>;
  blocks(options?: { after?: string; limit?: number }):
    Promise<{ users: string[]; next?: string }>;

  createInvite(options?: {
    conv?: string; expires_s?: number; max_uses?: number; cid?: string }):
    Promise<Invite & { code: string }>;
  invites(options?: { conv?: string; after?: string; limit?: number }):
    Promise<{ invites: Invite[]; next?: string }>;
  revokeInvite(id: string): Promise<object>;
  acceptInvite(code: string): Promise<{ conv?: string }>;
  report(conv: string, seq: number, reason?: string): Promise<object>;
  reports(options?: { after?: string; limit?: number }):
    Promise<{ reports: Report[]; next?: string }>;
  closeReport(conv: string, seq: number, options?: { delete_message?: boolean }):
    Promise<object>;
  createReset(user: string):
    Promise<{ user: string; code: string; expires: number }>;
  logOutUser(user: string): Promise<object>;
  removeUser(user: string, options: { messages: "keep" | "erase" }): Promise<User>;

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
