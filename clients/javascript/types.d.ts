// The objects of docs/reference/protocol.md that both parts of the package use.
// Newer servers may add fields to all of them.

/** What people write. The web page uses `{text}`; any JSON object will do. */
export type Body = Record<string, unknown>;
/** Your product's own object on a user or a conversation. */
export type Data = Record<string, unknown>;
export type MemberRole = "owner" | "admin" | "member";
export type UserRole = "member" | "admin" | "service";

/** A file to send. `preview` is a ThumbHash in base64. */
export interface FileRef {
  id: string;
  width?: number;
  height?: number;
  preview?: string;
}

export interface UploadedFile {
  id: string;
  name: string;
  type: string;
  /** In bytes. */
  size: number;
}

export interface UploadOptions {
  /** By default that of the File. */
  name?: string;
  onProgress?(sent: number, size: number): void;
  /** A request has failed, and the upload waits for its next attempt. */
  onRetry?(error: Error): void;
  signal?: AbortSignal;
}

export interface FileLink {
  id: string;
  url: string;
  path: string;
  expires: number;
}

export interface Message {
  ev?: "message";
  conv: string;
  seq: number;
  id: string;
  ts: number;
  from: string;
  cid: string;
  /** Absent if the message was deleted. */
  body?: Body;
  files?: (FileRef & UploadedFile & { sha256: string })[];
  mentions?: string[];
  edited?: number;
  deleted?: number;
  reactions?: Record<string, string[]>;
  pinned?: true;
  /** For a reply: the seq that it answers, the seq of its thread's first
   * message, and its number in that thread, from 1. */
  reply_to?: number;
  thread?: number;
  reply_number?: number;
  /** For the first message of a thread. `conversation.log` keeps it current. */
  replies?: number;
  /** From another chat system. Such a message is never unread. */
  imported?: true;
}

interface Entry<Name extends string> {
  ev: Name;
  conv: string;
  seq: number;
  id: string;
  ts: number;
  from: string;
}

/** Everything that has a `seq` in a conversation and is not a message. */
export type Change =
  | Entry<"message.edited"> & { target: number; body?: Body }
  | Entry<"message.deleted"> & { target: number }
  | Entry<"message.reaction"> & { target: number; reaction: string; on: boolean }
  | Entry<"message.pinned"> & { target: number; on: boolean }
  | Entry<"conv.member_added"> & { members: string[] }
  | Entry<"conv.member_removed"> & { members: string[] }
  | Entry<"conv.updated"> & { title?: string; open?: boolean; data?: Data;
                              keep_messages_s?: number;
                              avatar?: string; members?: string[]; role?: MemberRole };

/** The answer to a message that is on disk. */
export interface Ack {
  conv: string;
  seq: number;
  id: string;
  ts: number;
}

export interface Page {
  /** Messages and notices. With the option `entries`, all entries. */
  messages: (Message | Change)[];
  /** With `after`: older messages that changed in the page's range. */
  changed?: Message[];
  /** The range that the page covers, with both ends. */
  from_seq: number;
  to_seq: number;
  /** The conversation has no entry before this one. */
  first_seq: number;
  /** Whether there are further ones in this direction. */
  more: boolean;
}

export type NotifyLevel = "all" | "mentions" | "nothing";

/** The level is `level` before `until`, and `then` afterwards. */
export interface Notify {
  level: NotifyLevel;
  until?: number;
  then?: NotifyLevel;
}

export interface ConversationRow {
  conv: string;
  kind: "direct" | "group";
  title: string;
  peer?: string;
  avatar?: string;
  open?: boolean;
  keep_messages_s?: number;
  public?: true;
  role?: MemberRole;
  first_seq: number;
  head: number;
  delivered: number;
  read: number;
  unread: number;
  unread_from?: number;
  notify?: Notify;
  mentioned?: { seq: number; from: string }[];
  members: number;
  created: number;
  data?: Data;
}

/** `after`: the `next` of the page before. */
export interface Paging {
  after?: string;
  limit?: number;
}

export interface User {
  user: string;
  name: string;
  role: UserRole;
  operator?: true;
  about?: string;
  disabled: boolean;
  claimed: boolean;
  /** It has ended when `done` reaches `total`. */
  removal?: { ts: number; messages: "keep" | "erase"; done: number; total: number };
  origin?: string;
  created: number;
  last_seen: number;
  data?: Data;
}

export interface MessageQuery {
  text: string;
  conv?: string;
  from?: string;
  /** The `next` of the page before. */
  before?: string;
  limit?: number;
}

export interface MatchPage {
  /** `matches` count UTF-8 bytes of `body.text`, or of `files[file].name`. */
  messages: (Message & { matches: { start: number; end: number; file?: number }[] })[];
  next?: string;
  incomplete?: true;
}

/** Until they are set, `name` is the id and `about` is "". */
export interface Profile {
  user: string;
  name: string;
  about: string;
  avatar?: string;
  removed?: true;
}

export interface ListedGroup {
  conv: string;
  title: string;
  members: number;
  open: boolean;
  created: number;
}

export interface Invite {
  id: string;
  /** Only for its creator. */
  code?: string;
  conv?: string;
  title?: string;
  creator: string;
  created: number;
  expires?: number;
  max_uses?: number;
  uses: number;
  state: "active" | "used" | "expired" | "revoked";
}

export interface Report {
  conv: string;
  seq: number;
  title?: string;
  reporter: string;
  reason?: string;
  ts: number;
  message: Message;
}

export interface Token {
  user: string;
  token: string;
  expires_ms: number;
}

export class CaucusError extends Error {
  constructor(code: string, text?: string,
              options?: { retry?: boolean; retry_after_ms?: number });
  /** An error code of the protocol, or one of the client's own, such as
   * "disconnected". */
  code: string;
  /** Only with "bad_token", if `message` has news for the person. */
  reason?: "password_reset" | "removal_pending" | "account_removed";
  /** Whether the same request may succeed later. */
  retry: boolean;
  retry_after_ms: number;
}
