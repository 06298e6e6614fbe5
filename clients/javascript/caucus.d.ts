// The types and the documentation of caucus.js.

import type {
  Account,
  Ack,
  Answer,
  Body,
  ButtonOptions,
  Decision,
  CaucusError,
  Change,
  Data,
  Empty,
  ErrorCode,
  Events,
  Fields,
  FieldsArgument,
  FileRef,
  FileUrl,
  Hello,
  HistoryMode,
  InvitePreview,
  Line,
  MemberRole,
  Message,
  Methods,
  Draft,
  Folder,
  Notify,
  NotifyLevel,
  Op,
  OwnStatus,
  PresenceList,
  ReadOnly,
  Registration,
  ResumableSource,
  ResumeOptions,
  Right,
  StreamOptions,
  StreamResult,
  TextSource,
  Login,
  LoginList,
  UploadOptions,
  UploadResult,
  Enrollment,
  RecoveryCodes,
  SecondFactor,
  TotpSecret,
} from "./types.js";

export * from "./types.js";

/** A message that the server does not have yet. */
export interface Unsent<B = Body> {
  conv: string;
  cid: string;
  body: B;
  mentions?: string[];
  mentions_all?: "here" | "everyone";
  reply_to?: number;
  thread_only?: boolean;
  files?: FileRef[];
  buttons?: ButtonOptions;
  link_preview?: string | Answer<"link.preview">;
  at: number;
  user?: string;
  refusal?: { code: ErrorCode; text: string; retry: boolean };
}

/** "acked": the message is on disk, but not in the conversation's `log` yet. */
export type OutboxEntry<B = Body> = Readonly<
  Omit<Unsent<B>, "refusal" | "user"> &
    ({ state: "queued" | "sending" } | { state: "acked"; outcome: Ack } | { state: "failed"; outcome: CaucusError })
>;

/** The user's messages that are not in their conversations yet, the oldest first. */
export interface Outbox<B = Body> {
  /** Returns the messages of all conversations. */
  all(): OutboxEntry<B>[];
  /** Returns the messages of one conversation. */
  of(conv: string): OutboxEntry<B>[];
  /** Returns the message with this `cid`. The scope of a `cid` is one conversation, so
   * this throws a TypeError if `conv` is missing and several conversations use it. */
  get(cid: string, conv?: string): OutboxEntry<B> | undefined;
}

/** Where a client keeps its cache. It may lose all records at any time, but never only some. */
export interface ClientStorage {
  /** Replaces all records with those that `change` returns for them, in one transaction.
   * Resolves with the new records. Updates run in the order of the calls. */
  update(
    change: (records: ReadonlyMap<string, string>) => ReadonlyMap<string, string>,
  ): Promise<ReadonlyMap<string, string>>;
}

/** Returns a storage in the browser's database with this name. Tabs may share it. */
export function indexedDbStorage(name: string): ClientStorage;

/** The client's copy in its `storage`. Without that option, the methods do nothing. */
export interface ClientCache {
  /** Resolves once the copy is restored, or has turned out to be of no use. */
  readonly loaded?: Promise<void>;
  /** Adds JSON of your own to the copy. Call this right after you have made the client. */
  keep<Saved>(name: string, part: { save(): Saved; restore(saved: Saved): void }): void;
  /** Call this when a part of your own has changed. */
  saveSoon(): void;
  /** Saves waiting changes now, for example when the page is hidden. */
  flush(): Promise<void>;
  /** Empties the storage, and saves nothing more. Call this at logout, in each tab. */
  erase(): Promise<void>;
}

export interface ClientOptions<B = Body> {
  /** One address, or several that are tried in turn. */
  url: string | string[];
  /** Without one, the client first calls `renewToken`. */
  token?: string;
  /** This and `agent` are names that the node gets in `hello`. */
  device?: string;
  agent?: string;
  /** The class to use, where the platform has none: Node before version 22. */
  WebSocket?: new (
    url: string,
    protocol: string,
  ) => unknown;
  /** Keeps unsent messages over a restart. */
  outboxStore?: { load(): Unsent<B>[]; save(messages: Unsent<B>[]): void };
  /** Keeps the newest conversations and messages, for a start without a network. */
  storage?: ClientStorage;
  /** If more entries are missing, the conversation starts again behind them. */
  longestHole?: number;
  /** False stays with `url`, whatever address a `goaway` names. */
  roams?: boolean;
  /** Returns the next token, for users who have no password: your back end or your issuer
   * makes their tokens. If it throws, the client calls it again, unless the error has
   * `retry: false`. */
  renewToken?(token: string): Promise<{ token: string }>;
}

export interface Conversation<B = Body> {
  readonly conv: string;
  readonly kind: "direct" | "group";
  readonly title: string;
  readonly topic: string;
  readonly avatar: string | null;
  readonly peer: string | null;
  readonly creator: string | null;
  readonly open: boolean;
  /** The group's own retention time in seconds. 0: none. */
  readonly keepMessagesS: number;
  readonly public: boolean;
  readonly role: MemberRole;
  /** What the user may do here now. This and the next three need `loadRights`. */
  readonly rights: readonly Right[] | null;
  /** A time of the node. 0: the user is not muted. */
  readonly mutedUntil: number;
  readonly readOnly: ReadOnly;
  readonly history: HistoryMode;
  readonly members: number;
  readonly created: number;
  readonly data: Data | null;
  readonly read: number;
  readonly delivered: number;
  readonly unread: number;
  /** In threads in which the user takes part. `unread` does not count them. */
  readonly unreadReplies: { thread: number; seq: number; from: string; target?: number; mention?: boolean }[];
  readonly unreadFrom: number | null;
  readonly firstUnread: number;
  readonly mentioned: { seq: number; from: string; target?: number }[];
  readonly notify: Notify | null;
  readonly folder: Folder;
  readonly draft: Draft | null;
  /** Whether a message, a reply in a thread or a mention is unread, at any level. */
  readonly hasUnread: boolean;
  /** Not 0: a streamed message has ended since it was read, so call `markRead` again. */
  readonly unreadClose: number;
  /** Returns which messages notify at a time of the node, such as `client.nodeTime()`. */
  levelAt(ms: number): NotifyLevel;
  /** Why a message is meant for the user, or null. Knows nothing of blocks. */
  attentionOf(message: Message<B>, ms: number): "message" | "thread" | "mention" | null;
  readonly last: Message<B> | null;
  /** The streamed messages that are still open, by their seq. */
  readonly unfinished: ReadonlyMap<number, Message<B>>;
  readonly activeAt: number;
  /** The loaded part of the log. */
  readonly log: {
    readonly lines: readonly Line<B>[];
    readonly base: number;
    readonly seen: number;
    readonly head: number;
    readonly firstSeq: number;
    readonly hasOlder: boolean;
  };
  /** Whether an unread message mentions this user. */
  mentions(user: string): boolean;
}

export interface ClientEvents<B = Body>
  extends Pick<Events, "mark" | "presence" | "presence.batch" | "typing" | "profile" | "block" | "heads" | "goaway"> {
  state: { state: "connecting" | "online" | "waiting" | "stopped"; retryMs?: number; error?: CaucusError };
  ready: { resumed: boolean };
  /** The client may have missed marks of members. `members` has them. */
  "marks.changed": { conv: string };
  conversation: Conversation<B>;
  messages: { conversation: Conversation<B>; messages: Message<B>[] };
  entries: {
    conversation: Conversation<B>;
    entries: (Message<B> | Change<B>)[];
    changed: Message<B>[];
    pageAfter?: number;
  };
  stream: { conversation: Conversation<B>; message: Message<B> };
  mentioned: { conversation: Conversation<B>; mention: { seq: number; from: string; target: number } };
  older: Conversation<B>;
  /** Without `conv`: the user's own. */
  rights: { conv?: string; rights: readonly Right[] };
  restarted: Conversation<B>;
  expired: Conversation<B>;
  removed: Conversation<B>;
  outbox: { conv: string; cid?: string };
  refused: Events["error"];
  unauthorized: undefined;
  token: Login;
}

/** The class declares the omitted methods itself, because they do more there. */
export interface CaucusClient<B extends object = Body>
  extends Omit<Methods<B>, "send" | "fileLinks" | "markRead" | "typing" | "create" | "join" | "leave" | "setStatus"> {}

/** A user's connection. `send` is retried until the node answers, other changes for 30 s,
 * and reads not at all. A call that fails rejects with a CaucusError. */
export class CaucusClient<B extends object = Body> {
  /** Makes a client that is not connected yet. An unknown option is a TypeError. */
  constructor(options: ClientOptions<B>);
  readonly state: ClientEvents["state"]["state"];
  /** The address of the current connection, or of the next attempt. */
  readonly url: string;
  readonly status: OwnStatus;
  readonly me: string | null;
  /** The commands that the server knows; undefined: all of them. */
  readonly commands?: string[];
  /** The node's newest answer to `hello`; {} at first. */
  readonly hello: Partial<Hello>;
  /** The user's own rights; none before the first `hello`. */
  readonly rights: readonly Right[];
  readonly outbox: Outbox<B>;
  readonly cache: ClientCache;
  /** At first the 100 most recently active ones. Another joins them with its next entry. */
  readonly conversations: Map<string, Conversation<B>>;
  readonly hasAllConversations: boolean;

  /** Calls the handler for each such event. Returns a function that removes the handler. */
  on<Name extends keyof ClientEvents>(name: Name, handler: (detail: ClientEvents<B>[Name]) => void): () => void;
  /** Returns the node's time in milliseconds, now or at the moment `localMs` of
   * this device. Compare a `ts` only with this: a device's clock may be wrong by
   * days. */
  nodeTime(localMs?: number): number;
  /** Connects, and reconnects until `close()`. The event `ready` follows each time. */
  connect(): void;
  /** Closes the connection. It stays closed until `connect()` is called. */
  close(): void;
  /** Call this when the device woke up or the network changed. The client
   * connects at once, or checks whether the connection still works. */
  wake(): void;
  /** Sets the token for the next `hello`, for example after a login or a new
   * password. */
  setToken(token: string): void;
  /** Replaces the option `url`. The next attempt after a failure uses it. */
  setUrl(url: string | string[]): void;

  /** Sends a message. Resolves with {conv, seq, id, ts} once it is on disk,
   * however often the connection is lost. Rejects if the node refuses the
   * message or fails at it again and again. The option `reply_to` is the seq of
   * the message that it answers. `files` has up to 10 results of `upload`, to
   * which you may add `width`, `height`, `preview` and `thumbnail`. */
  send(
    conv: string,
    body: B,
    mentions?: string[],
    options?: ButtonOptions & {
      cid?: string;
      reply_to?: number;
      reply_to_id?: string;
      thread_only?: boolean;
      mentions_all?: "here" | "everyone";
      files?: FileRef[];
      /** The answer of `previewLink`, or its `code`. */
      link_preview?: string | Answer<"link.preview">;
    },
  ): Promise<Ack>;
  /** Sends one message that grows with each piece of an async iterable: strings
   * or UTF-8 bytes. Resolves with {conv, seq, status, length} once it is closed. If a
   * reader stops it, `status` is "cancelled". If the iterator throws or the node
   * refuses text, closes it as "failed" and rejects. Options: `cid`, `mentions`,
   * `reply_to`, and `body` with fields other than `text`. */
  stream(conv: string, pieces: TextSource, options?: StreamOptions<B>): Promise<StreamResult>;
  /** The same, for an answer that an earlier call with this `cid` may have begun.
   * If that answer is done or stopped, only returns how it has ended. Rejects with
   * `message_not_found` if somebody has deleted it, and with `conflict` if another
   * writer has taken it over. */
  stream(conv: string, source: ResumableSource, options: ResumeOptions<B>): Promise<StreamResult>;
  /** Uploads a Blob or a File for one message, or the picture, of `conv`; with
   * null, for the user's own picture. Resolves with {id, name, type, size} once
   * it is durable. Continues after lost connections, and rejects after 10 minutes
   * without progress. Options: `name`, `onProgress(sent, size)` in bytes,
   * `onRetry(error)` when it must wait, and `signal`, which cancels it. */
  upload(conv: string | null, file: Blob, options?: UploadOptions): Promise<UploadResult>;
  /** Returns {links: [{id, url, path, expires}]} for up to 100 files, without
   * those that the user may not read. A `url` needs no token. */
  fileLinks(ids: string[]): Promise<{ links: FileUrl[] }>;
  /** Sends a message again that was given up. It keeps its cid. */
  retry(cid: string, conv?: string): void;
  /** Drops a message from the outbox. Its `send` rejects with `discarded`. */
  discard(cid: string, conv?: string): void;
  /** Sends messages that another client of the user has saved and left behind.
   * They keep their cid: even if both clients send one, it is stored once. */
  takeOver(saved: Unsent<B>[]): void;
  /** Loads up to `limit` older messages and notices. Returns how many. */
  loadOlder(conv: string, limit?: number): Promise<number>;
  /** Marks everything up to `seq` as read, and undoes `markUnread`. */
  markRead(conv: string, seq: number): void;
  /** Marks the `unreadReplies` of a thread as read; with null, those of all threads. */
  markThreadRead(conv: string, thread: number | null, seq?: number): void;
  /** Sends gathered marks now. Call this when your page is hidden: it may never run again. */
  flushMarks(): void;
  /** Tells the other members that the user is typing, or has stopped. Repeat `on` every 3 s.
   * Does nothing offline. */
  typing(conv: string, on: boolean): void;

  /** Creates a direct conversation or a group, and returns it. */
  create(options: Fields<"conv.create">): Promise<Conversation<B>>;
  /** Joins an open group, and returns it. */
  join(conv: string): Promise<Conversation<B>>;
  /** Leaves a group, and drops it from `conversations`. */
  leave(conv: string): Promise<void>;
  /** Adds all of the user's conversations to `conversations`. Goes on after errors and lost
   * connections, and rejects only if the client stops. */
  loadAllConversations(): Promise<void>;
  /** From now on, `conversations` also gets the older favourites, and those with a draft or with
   * unread messages that are meant for the user. */
  loadImportantConversations(): void;
  /** Marks everything in a conversation as read, also in its threads. */
  markConversationRead(conv: string): void;
  /** Loads all conversations, and marks each as read. The marks leave afterwards. Rejects
   * with `disconnected`, and marks nothing, if the connection breaks while it loads. */
  markAllRead(): Promise<void>;
  /** Returns the Conversation, and loads its row first if necessary. */
  known(conv: string): Promise<Conversation<B>>;
  /** Returns what the user may do in a conversation now. From then on, the client
   * keeps its `rights`, `mutedUntil`, `readOnly` and `history` up to date, even if
   * this call fails for lack of a connection. The event `rights` follows each load. */
  loadRights(conv: string): Promise<readonly Right[]>;
  /** Chooses "online", "away", "busy" or "invisible", for all of the user's
   * devices. */
  setStatus(status: OwnStatus): void;
  /** Says whether a person is using this client: then pushes wait. Holds across reconnects. */
  setActive(active: boolean): void;
  /** Asks for the presence of further users until the connection ends. Returns their
   * presence now. */
  watch(users: string[]): Promise<Required<PresenceList>>;
  /** Without `users`, stops watching everybody. */
  unwatch(users?: string[]): Promise<Empty>;
  /** Asks for a group's `typing` and `presence.batch` events, while it is open. The watch ends
   * with the connection or a `resync`, so call it again on `ready` and `heads`. For the
   * presence now, call `members` afterwards. */
  watchGroup(conv: string): Promise<Empty>;
  /** Ends `watchGroup`. */
  unwatchGroup(conv: string): Promise<Empty>;

  /** Whether the server has this command. */
  knows(op: string): boolean;
  /** Sends any command once. */
  request<Name extends Op>(op: Name, ...fields: FieldsArgument<Name, B>): Promise<Answer<Name, B>>;
  /** Sends a command that is safe to repeat, for up to 30 s. */
  persist<Name extends Op>(op: Name, ...fields: FieldsArgument<Name, B>): Promise<Answer<Name, B>>;
}

// -- accounts with a password of Caucus; `base` is the server's http address --

/** The address of a node, or those of several nodes of one cluster. */
export type Addresses = string | readonly string[];

/** Returns {registration}: "open" (everyone may register), "invite" (only with
 * an activation code) or "closed". Also `setup` while the setup link works, and
 * `oidc: {label}` with single sign-on. */
export function registration(base: Addresses, fetch?: typeof globalThis.fetch): Promise<Registration>;
/** Creates an account. Returns {user, conv?}. Unless registration is "open",
 * this needs the code of an `invite` link, the code of a new server's `setup`
 * link, or an `activation` for this one user. */
export function register(
  base: Addresses,
  account: { user: string; password: string; name?: string; activation?: string; invite?: string; setup?: string },
  fetch?: typeof globalThis.fetch,
): Promise<Account>;
/** Says who invites, and where to: {state, creator, creator_name, title?,
 * members?, may_register}. */
export function inviteInfo(
  base: Addresses,
  link: { code: string },
  fetch?: typeof globalThis.fetch,
): Promise<InvitePreview>;
/** Says whose password a reset link sets, and who made it: {user, by?}. */
export function resetInfo(base: Addresses, link: { code: string }, fetch?: typeof globalThis.fetch): Promise<Account>;
/** Uses a reset link, and logs in. Returns {user, token, expires_ms}. */
export function resetPassword(
  base: Addresses,
  link: { code: string; password: string; otp?: string },
  fetch?: typeof globalThis.fetch,
): Promise<Login>;
/** `otp`: the code from the authenticator app, or a recovery code. */
export interface Credentials {
  user: string;
  password: string;
  otp?: string;
}
/** Logs in. Returns {user, token, expires_ms}. After `otp_required`, call it again with `otp`.
 * After `second_factor_required`, log in with `enableSecondFactor`.
 * With `token`, it re-authenticates that token's login instead of starting a new one. */
export function login(
  base: Addresses,
  account: Credentials & { token?: string },
  fetch?: typeof globalThis.fetch,
): Promise<Login>;
/** Ends this token's login; with `everywhere`, all of the user's logins. */
export function logout(
  base: Addresses,
  session: { token: string; everywhere?: boolean },
  fetch?: typeof globalThis.fetch,
): Promise<Account>;
/** Returns {logins}: the user's own, the last renewed one first. One is `current`. */
export function logins(
  base: Addresses,
  session: { token: string },
  fetch?: typeof globalThis.fetch,
): Promise<LoginList>;
/** Ends a login, with its sessions and pushes. The `id` "others" ends all but the current one. */
export function endLogin(
  base: Addresses,
  login: { token: string; id: string },
  fetch?: typeof globalThis.fetch,
): Promise<Account>;
/** Gets a new token with a valid one. Returns {user, token, expires_ms}. */
export function renew(base: Addresses, session: { token: string }, fetch?: typeof globalThis.fetch): Promise<Login>;
/** Changes the password and revokes all older tokens. Returns {user, token,
 * expires_ms}. */
export function changePassword(
  base: Addresses,
  change: { token: string; password: string; new_password: string },
  fetch?: typeof globalThis.fetch,
): Promise<Login>;
/** Returns `base` for the node whose WebSocket is at `url`. */
export function baseOf(url: string): string;

// -- buttons --

/** A message, or the answer of `send`. */
export type SeenMessage = Pick<Message, "conv" | "seq" | "edited"> & { id?: string };

/** Clicks a button of `message`, as you have seen it. Rejects with `conflict` if another click
 * has won, or if the message was edited since. In a poll, "" takes the vote back. */
export function click(
  caucus: Pick<Methods, "act">,
  message: SeenMessage,
  action: string,
  options?: { cid?: string },
): Promise<Answer<"msg.act">>;
/** Calls `handler` for each click in the user's conversations, once and in order, also for those
 * during a lost connection. Returns a function that ends this. */
export function onClick<B extends object>(
  client: CaucusClient<B>,
  handler: (click: Events["message.acted"]) => void,
): () => void;
/** Resolves with the click that has won on a message with `once`, even if that was long ago.
 * `body` is what was decided on; only an edit before cluster version 4 loses it.
 * Waits through failures of Caucus. Rejects with `message_not_found` if the message is deleted.
 * A CaucusServer asks once a second. */
export function waitForDecision(
  caucus: Pick<Methods<object>, "getMessages">,
  message: SeenMessage,
  options?: { signal?: AbortSignal },
): Promise<Decision>;

// -- the second factor --

/** Returns {enabled, available, required, recovery_codes_left}. */
export function secondFactor(
  base: Addresses,
  session: { token: string },
  fetch?: typeof globalThis.fetch,
): Promise<SecondFactor>;
/** Returns a new `secret` for an authenticator app, and its `url` for a QR code. */
export function startSecondFactor(
  base: Addresses,
  account: { user: string },
  fetch?: typeof globalThis.fetch,
): Promise<TotpSecret>;
/** `new_otp` is the app's code for `secret`. Revokes all tokens, and returns {user, token,
 * expires_ms, recovery_codes}. With `otp`, it replaces the user's second factor. */
export function enableSecondFactor(
  base: Addresses,
  change: Credentials & { secret: string; new_otp: string },
  fetch?: typeof globalThis.fetch,
): Promise<Enrollment>;
/** `forbidden`: the server requires a second factor of this user. */
export function disableSecondFactor(
  base: Addresses,
  proof: Required<Credentials>,
  fetch?: typeof globalThis.fetch,
): Promise<Account>;
/** Replaces all recovery codes. Returns {recovery_codes}. */
export function renewRecoveryCodes(
  base: Addresses,
  proof: Required<Credentials>,
  fetch?: typeof globalThis.fetch,
): Promise<RecoveryCodes>;

// -- single sign-on, in a browser --

export interface SignOnAttempt {
  redirect_uri: string;
  state: string;
  verifier: string;
}
/** Returns {url, attempt}. Keep `attempt` secret, and send the browser to `url`.
 * It comes back to `redirect_uri`. */
export function startSignOn(
  base: Addresses,
  start: { redirect_uri: string },
  fetch?: typeof globalThis.fetch,
): Promise<{ url: string; attempt: SignOnAttempt }>;
/** `url`: the address that the browser came back to. A new person may need the
 * code of an `invite` link, or an `activation`. Returns {user, token, expires_ms}. */
export function finishSignOn(
  base: Addresses,
  end: { attempt: SignOnAttempt; url: string; invite?: string; activation?: string },
  fetch?: typeof globalThis.fetch,
): Promise<Login>;
