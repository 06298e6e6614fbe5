// The types and the documentation of server.js.

import type {
  Answer,
  Body,
  EventName,
  FeedEvent,
  FieldsArgument,
  FileUrl,
  ImportedMessage,
  Methods,
  Op,
  ResumableSource,
  ResumeOptions,
  StoredEvent,
  StreamOptions,
  StreamResult,
  TextSource,
  UploadOptions,
  UploadResult,
  Webhook,
  WebhookPutFields,
  Webhooks,
} from "./types.js";

export * from "./types.js";
export { click, waitForDecision } from "./caucus.js";

export interface ServerOptions {
  /** The server's address, such as "http://127.0.0.1:8080", or those of several
   * nodes of one cluster. */
  url: string | readonly string[];
  /** From `caucus admin key add`. It may come straight from `process.env`: without
   * one, the constructor throws a TypeError. */
  key: string | undefined;
  /** Acts for this user. */
  user?: string;
  /** How long a request is tried again. */
  patienceMs?: number;
  fetch?: typeof globalThis.fetch;
}

export type WebhookOptions = Omit<WebhookPutFields, "name">;

/** Lets a receiver read `conv`, `from` and `body` before it has looked at `ev`. */
type WithMessageFields<Event> = Event extends unknown
  ? Event & { [Name in Exclude<"conv" | "from" | "body", keyof Event>]?: undefined }
  : never;

/** What a webhook gets. A `truncated` event lacks its objects and lists. */
export interface WebhookEvents<B = Body> {
  events: (WithMessageFields<StoredEvent<B>> & { truncated?: true })[];
}

/** What a check gets. A new message has `cid`, and an edit has `seq`. */
export interface CheckRequest<B = Body> {
  type: "message.check";
  conv: string;
  from: string;
  cid?: string;
  seq?: number;
  body: B;
  mentions?: string[];
  mentions_all?: "here" | "everyone";
  /** A file that the sender cannot attach has only its `id`. */
  files?: { id: string; thumbnail?: string; name?: string; type?: string; size?: number }[];
  reply_to?: number;
  actions?: { id: string; label: string }[];
  link_preview?: { url: string; host: string; title: string; description?: string; picture?: string };
  /** The name that the post of an incoming hook has chosen. */
  hook?: string;
}

export type CheckAnswer<B = Body> =
  { action: "allow" } | { action: "refuse"; reason: string } | { action: "replace"; body: B };

/** The class declares the omitted methods itself, because their results differ. */
export interface CaucusServer<B extends object = Body>
  extends Omit<Methods<B>, "fileLinks" | "importMessages" | "leave" | "removeMembers"> {}

/** Caucus for a back end. A call is retried for `patienceMs`, and then rejects with a
 * CaucusError. Never use it in a page: whoever has the key may do everything. */
export class CaucusServer<B extends object = Body> {
  /** Sends nothing yet. A malformed `url` or `key` is a TypeError. */
  constructor(options: ServerOptions);
  /** The same server, but with the name and the rights of this user. */
  asUser(user: string): CaucusServer<B>;

  /** Sends one message that grows, like `CaucusClient.stream`. `from` names another author. */
  stream(conv: string, pieces: TextSource, options?: StreamOptions<B> & { from?: string }): Promise<StreamResult>;
  /** Continues or replaces an answer after a restart, like `CaucusClient.stream`. */
  stream(conv: string, source: ResumableSource, options: ResumeOptions<B> & { from?: string }): Promise<StreamResult>;
  /** Uploads a Blob or a File, like `CaucusClient.upload`. */
  upload(conv: string | null, file: Blob, options?: UploadOptions): Promise<UploadResult>;
  /** Returns {links: [{id, url, path, expires}]} for up to 100 files. */
  fileLinks(ids: string[]): Promise<{ links: FileUrl[] }>;
  /** Adds messages from another system, oldest first: {from, ts, cid,
   * body, mentions?, reply_to?, reactions?, pinned?}. Returns how many were new.
   * Many messages take several requests. If one fails, repeat the whole call. */
  importMessages(conv: string, messages: ImportedMessage<B>[]): Promise<number>;
  /** Leaves a group. The answer is empty if that of an earlier attempt was lost. */
  leave(conv: string): Promise<Partial<Answer<"conv.leave">>>;
  /** Removes people from a group. The answer may be empty, as with `leave`. */
  removeMembers(conv: string, members: string[]): Promise<Partial<Answer<"conv.remove">>>;

  /** Creates or changes a webhook, and returns it. Only a new one has its `secret`,
   * so the request is sent once: a retry would hide that the secret was lost.
   * With `check: {timeout_ms?, on_failure?}` it checks messages, and gets no events. */
  putWebhook(name: string, options: WebhookOptions): Promise<Webhook>;
  /** Returns all webhooks, without their secrets. */
  webhooks(): Promise<Webhooks>;
  /** Sends all events since `to` again, a time in ms since 1970. */
  rewindWebhook(name: string, to: number): Promise<Webhooks>;
  /** Removes a webhook. */
  deleteWebhook(name: string): Promise<void>;

  /** Sends any command of the protocol, once. Returns its `ok`. */
  command<Name extends Op>(op: Name, ...fields: FieldsArgument<Name, B>): Promise<Answer<Name, B>>;
  /**
   * All events of the cluster, for ever, each with its `cursor`. Waits through
   * failures of Caucus. Options:
   * - `after`: the cursor behind which to begin; without it, begins now
   * - `save(cursor)`: is called when your loop has finished with an event. Keep
   *   the cursor, and pass it as `after` when your program starts again.
   * - `types`: the events to get, such as ["message"]
   */
  events<Name extends EventName = StoredEvent["ev"]>(options?: {
    after?: string;
    types?: readonly Name[];
    save?(cursor: string): unknown;
  }): AsyncGenerator<FeedEvent<B, Name>, never>;
}

/** Returns the header `webhook-signature`. */
export function signWebhook(
  secret: string,
  message: { id: string; timestamp: number | string },
  body: string | Uint8Array,
): Promise<string>;
/** Returns the content, or throws a CaucusError `bad_signature`. For a check, call
 * `verifyCheck`. A missing secret is a TypeError. */
export function verifyWebhook<Content = WebhookEvents>(
  secret: string | undefined,
  headers: Headers | Record<string, string | string[] | undefined>,
  body: string | Uint8Array,
  nowMs?: number,
): Promise<NoInfer<Content>>;
/** The same for the request of a check. */
export function verifyCheck<B = Body>(...request: Parameters<typeof verifyWebhook>): Promise<CheckRequest<B>>;
