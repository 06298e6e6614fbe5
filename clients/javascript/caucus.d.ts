// Types of caucus.js, whose comments say more.

import type { Ack, Body, CaucusError, Change, ConversationRow,
              FileRef, FileLink, UploadedFile, UploadOptions,
              Data, Invite, ListedGroup, MemberRole, Message, Notify, NotifyLevel, Page, Paging,
              Profile, Report, Token, User, UserRole,
              MatchPage, MessageQuery } from "./types.js";

export * from "./types.js";

export type Status = "online" | "away" | "busy" | "invisible";

export interface Presence {
  user: string;
  status: Status | "offline";
  last_seen: number;
}

export interface Member extends Presence {
  role: MemberRole;
  delivered: number;
  read: number;
}

/** A message that the server does not have yet. */
export interface Unsent {
  conv: string;
  cid: string;
  body: Body;
  mentions: string[];
  reply_to?: number;
  files?: FileRef[];
  at: number;
  user?: string;
  refusal?: { code: string; text: string; retry: boolean };
}

export interface ClientOptions {
  /** One address, or several that are tried in turn. */
  url: string | string[];
  token: string;
  device?: string;
  agent?: string;
  /** The class to use, where the platform has none: Node before version 22. */
  WebSocket?: new (url: string, protocol: string) => unknown;
  outboxStore?: { load(): Unsent[]; save(messages: Unsent[]): void };
  longestHole?: number;
  roams?: boolean;
  renewToken?(token: string): Promise<{ token: string }>;
}

export interface Conversation {
  readonly conv: string;
  readonly kind: "direct" | "group";
  readonly title: string;
  readonly avatar: string | null;
  readonly peer: string | null;
  readonly creator: string | null;
  readonly open: boolean;
  /** The group's own retention time in seconds. 0: none. */
  readonly keepMessagesS: number;
  readonly public: boolean;
  readonly role: MemberRole;
  readonly members: number;
  readonly created: number;
  readonly data: Data | null;
  readonly read: number;
  readonly delivered: number;
  readonly unread: number;
  readonly unreadFrom: number | null;
  readonly firstUnread: number;
  readonly mentioned: { seq: number; from: string }[];
  readonly notify: Notify | null;
  /** `ms`: a time of the node, such as `client.nodeTime()`. */
  levelAt(ms: number): NotifyLevel;
  readonly last: Message | null;
  readonly activeAt: number;
  /** The loaded part of the log. */
  readonly log: { readonly lines: (Message | Change)[]; readonly base: number;
                  readonly seen: number; readonly head: number;
                  readonly firstSeq: number; readonly hasOlder: boolean };
  mentions(user: string): boolean;
}

export interface ClientEvents {
  state: { state: "connecting" | "online" | "waiting" | "stopped";
           retryMs?: number; error?: CaucusError };
  ready: { resumed: boolean };
  conversation: Conversation;
  messages: { conversation: Conversation; messages: Message[] };
  entries: { conversation: Conversation; entries: (Message | Change)[];
             changed: Message[] };
  restarted: Conversation;
  expired: Conversation;
  removed: Conversation;
  outbox: { conv: string; cid?: string };
  mark: { conv: string; user: string; delivered: number; read: number };
  presence: Presence;
  "presence.batch": { conv: string; presence: Presence[] };
  typing: { conv: string; user: string; on: boolean };
  profile: Profile;
  block: { user: string; on: boolean };
  heads: { heads: Record<string, number> };
  goaway: { delay_ms: number; url?: string };
  refused: { code: string; text: string };
  unauthorized: undefined;
  token: Token;
}

/** The answer to a command that adds an entry, if there was something to
 * change. */
export type Entered = ({ changed: true } & Ack) | { changed: false; conv: string };

export class CaucusClient {
  constructor(options: ClientOptions);
  readonly state: ClientEvents["state"]["state"];
  /** The address of the current connection, or of the next attempt. */
  readonly url: string;
  readonly status: Status;
  readonly me: string | null;
  /** The commands that the server knows; undefined: all of them. */
  readonly commands?: string[];
  /** The node's newest answer to `hello`; {} at first. */
  readonly hello: { role?: UserRole; operator?: true; may_invite?: boolean;
                    keep_messages_s?: number;
                    search?: true;
                    uploads?: { max_file?: number; quota?: number; off?: string };
                    directory?: "all" | "shared" | "off";
                    password_reset?: { by?: string; ts: number } };
  readonly conversations: Map<string, Conversation>;

  /** Returns a function that removes the handler. */
  on<Name extends keyof ClientEvents>(
    name: Name, handler: (detail: ClientEvents[Name]) => void): () => void;
  /** The node's time, now or at a moment of this device's clock. */
  nodeTime(localMs?: number): number;
  connect(): void;
  close(): void;
  wake(): void;
  setToken(token: string): void;

  send(conv: string, body: Body, mentions?: string[],
       options?: { reply_to?: number; files?: FileRef[] }): Promise<Ack>;
  upload(conv: string | null, file: Blob, options?: UploadOptions): Promise<UploadedFile>;
  cancelUpload(id: string): Promise<object>;
  fileLinks(ids: string[]): Promise<{ links: FileLink[] }>;
  retry(cid: string): void;
  discard(cid: string): void;
  takeOver(saved: Unsent[]): void;
  edit(conv: string, seq: number, body: Body): Promise<Entered>;
  deleteMessage(conv: string, seq: number): Promise<Entered>;
  react(conv: string, seq: number, reaction: string, on?: boolean): Promise<Entered>;
  pin(conv: string, seq: number, on?: boolean): Promise<Entered>;
  pins(conv: string, options?: { before?: number }):
    Promise<{ messages: Message[]; more: boolean }>;
  history(conv: string, options?: {
    before?: number; after?: number; limit?: number; seen?: number;
    entries?: boolean; linearizable?: boolean; thread?: number }): Promise<Page>;
  getMessages(conv: string, seqs: number[]):
    Promise<{ messages: Message[]; more: boolean }>;
  loadOlder(conv: string, limit?: number): Promise<number>;
  markRead(conv: string, seq: number): void;
  markUnread(conv: string, seq: number): Promise<object>;
  setNotify(conv: string, level: NotifyLevel, options?: { until?: number }):
    Promise<object>;
  typing(conv: string, on: boolean): void;

  create(options: { kind: "direct" | "group"; members: string[]; title?: string;
                    open?: boolean; data?: Data }): Promise<Conversation>;
  join(conv: string): Promise<Conversation>;
  leave(conv: string): Promise<void>;
  known(conv: string): Promise<Conversation>;
  info(conv: string): Promise<ConversationRow>;
  members(conv: string, options?: { after?: string; limit?: number }):
    Promise<{ members: Member[]; next?: string }>;
  add(conv: string, members: string[]): Promise<Entered>;
  remove(conv: string, members: string[]): Promise<Entered>;
  setRole(conv: string, members: string[], role: MemberRole): Promise<Entered>;
  update(conv: string, options: { title?: string; avatar?: string; open?: boolean; data?: Data;
                                  keep_messages_s?: number }):
    Promise<Entered>;

  setStatus(status: Status): void;
  watch(users: string[]): Promise<{ presence: Presence[] }>;
  unwatch(users?: string[]): Promise<object>;
  watchGroup(conv: string): Promise<object>;
  unwatchGroup(conv: string): Promise<object>;
  addContact(user: string): Promise<Presence>;
  removeContact(user: string): Promise<object>;
  contacts(options?: { after?: string; limit?: number }):
    Promise<{ contacts: Presence[]; next?: string }>;

  setProfile(fields: { name?: string; about?: string; avatar?: string }): Promise<Profile>;
  profiles(users: string[]): Promise<{ profiles: Profile[] }>;
  searchUsers(options?: { text?: string; conv?: string; limit?: number }):
    Promise<{ profiles: Profile[]; more: boolean }>;
  searchMessages(options: MessageQuery): Promise<MatchPage>;
  groups(options?: Paging & { text?: string; all?: boolean }):
    Promise<{ groups: ListedGroup[]; next?: string }>;
  block(user: string): Promise<object>;
  unblock(user: string): Promise<object>;
  blocks(options?: Paging): Promise<{ users: string[]; next?: string }>;
  report(conv: string, seq: number, reason?: string): Promise<object>;

  createInvite(options?: { conv?: string; expires_s?: number; max_uses?: number }):
    Promise<Invite & { code: string }>;
  invites(options?: Paging & { conv?: string }):
    Promise<{ invites: Invite[]; next?: string }>;
  revokeInvite(id: string): Promise<object>;
  acceptInvite(code: string): Promise<{ conv?: string }>;

  users(options?: Paging & { text?: string }):
    Promise<{ users: User[]; next?: string }>;
  putUser(user: string, fields?: { name?: string; data?: Data; role?: UserRole;
                                   disabled?: boolean; operator?: boolean }):
    Promise<User & { is_new?: true }>;
  createReset(user: string): Promise<{ user: string; code: string; expires: number }>;
  logOutUser(user: string): Promise<object>;
  userInfo(user: string): Promise<User>;
  removeUser(user: string, options: { messages: "keep" | "erase" }): Promise<User>;
  removeAccount(options: { messages: "keep" | "erase" }): Promise<User>;
  reports(options?: Paging): Promise<{ reports: Report[]; next?: string }>;
  closeReport(conv: string, seq: number, options?: { delete_message?: boolean }):
    Promise<object>;
  deleteConversation(conv: string): Promise<object>;

  /** Whether the server has this command. */
  knows(op: string): boolean;
  /** Sends any command once. */
  request(op: string, fields?: object): Promise<any>;
  /** Sends a command that is safe to repeat, for up to 30 s. */
  persist(op: string, fields?: object): Promise<any>;
}

// -- accounts with a password of Caucus; `base` is the server's http address --

export function registration(base: string, fetch?: typeof globalThis.fetch):
  Promise<{ registration: "open" | "invite" | "closed"; setup?: true;
            oidc?: { label: string } }>;
export function register(
  base: string, account: { user: string; password: string; name?: string;
                           invitation?: string; invite?: string; setup?: string },
  fetch?: typeof globalThis.fetch): Promise<{ user: string; conv?: string }>;
export function inviteInfo(base: string, link: { code: string },
                           fetch?: typeof globalThis.fetch):
  Promise<{ state: Invite["state"]; creator: string; creator_name: string;
            title?: string; members?: number; may_register: boolean }>;
export function resetInfo(
  base: string, link: { code: string },
  fetch?: typeof globalThis.fetch): Promise<{ user: string; by?: string }>;
export function resetPassword(base: string, link: { code: string; password: string },
                              fetch?: typeof globalThis.fetch): Promise<Token>;
export function login(base: string, account: { user: string; password: string },
                      fetch?: typeof globalThis.fetch): Promise<Token>;
export function logout(base: string, session: { token: string; everywhere?: boolean },
                       fetch?: typeof globalThis.fetch): Promise<{ user: string }>;
export function renew(base: string, session: { token: string },
                      fetch?: typeof globalThis.fetch): Promise<Token>;
export function changePassword(
  base: string, change: { token: string; password: string; new_password: string },
  fetch?: typeof globalThis.fetch): Promise<Token>;
export function baseOf(url: string): string;

// -- single sign-on, in a browser --

export interface SignOnAttempt { redirect_uri: string; state: string; verifier: string }
export function startSignOn(base: string, start: { redirect_uri: string },
                            fetch?: typeof globalThis.fetch):
  Promise<{ url: string; attempt: SignOnAttempt }>;
export function finishSignOn(base: string, end: { attempt: SignOnAttempt; url: string },
                             fetch?: typeof globalThis.fetch): Promise<Token>;
