// What both parts of the package add to the generated types of the protocol.

import type {
  Action,
  ClosedStatus,
  Commands,
  Entry,
  ErrorCode as ProtocolErrorCode,
  EventOfFeed,
  FileLink,
  Message,
  TokenReason,
  UploadedFile,
} from "./protocol.js";

export * from "./protocol.js";

/** What people write: `text`, and your own fields. Give yours to the classes, as in
 * `new CaucusClient<Body<{ price?: number }>>(...)`. Nothing checks it at run time:
 * a sender with the right `custom` may send any JSON object. */
export type Body<Custom extends object = Record<string, unknown>> = { text?: string } & Custom;

export type Op = keyof Commands;
export type Fields<Name extends Op, B = Body> = Commands<B>[Name][0];
export type Answer<Name extends Op, B = Body> = Commands<B>[Name][1];

/** The fields as an argument, which is optional if all of them are. */
export type FieldsArgument<Name extends Op, B> =
  {} extends Fields<Name, B>
    ? [fields?: Fields<Name, B> & { as?: string }]
    : [fields: Fields<Name, B> & { as?: string }];

export interface UploadOptions {
  /** By default that of the File. */
  name?: string;
  /** Both numbers are bytes. */
  onProgress?(sent: number, size: number): void;
  /** A request has failed, and the upload waits for its next attempt. */
  onRetry?(error: Error): void;
  signal?: AbortSignal;
}

export type UploadResult = Pick<UploadedFile, "id" | "name" | "type" | "size">;

/** `url` is the node's address with the link's `path`. */
export type FileUrl = FileLink & { url: string };

/** Pieces of a text, as strings or as UTF-8. A piece may end within a character. */
export type TextSource = AsyncIterable<string | Uint8Array> | Iterable<string | Uint8Array>;

/** The buttons of a message. Without `once`, they are a poll. */
export interface ButtonOptions {
  actions?: Action[];
  /** Only the first click succeeds. */
  once?: boolean;
  /** Who may click. By default, every member. */
  for?: string[];
}

export interface StreamOptions<B = Body> extends ButtonOptions {
  /** The other fields of the body. */
  body?: B extends unknown ? Omit<B, "text"> : never;
  mentions?: string[];
  mentions_all?: "here" | "everyone";
  reply_to?: number;
  thread_only?: boolean;
  cid?: string;
}

/** Gets the text that the message has already, and returns the pieces after it. */
export type ResumableSource = (text: string) => TextSource;

export interface ResumeOptions<B = Body> extends StreamOptions<B> {
  /** The same after each restart, as the other options must be. */
  cid: string;
  /** What to do with half an answer: append to it, or delete it and write a new
   * message. A message that has failed is always replaced. */
  resume: "continue" | "replace";
}

export interface StreamResult {
  conv: string;
  seq: number;
  status: ClosedStatus;
  /** Of the text, in UTF-8 bytes. */
  length: number;
}

/** Everything that has a `seq` in a conversation and is not a message. */
export type Change<B = Body> = Extract<Entry<B>, { ev: string }>;

/** An entry about the group. */
export type Notice = Extract<Change, { ev: `conv.${string}` }>;

/** What people see in a conversation. A line with a `body` is a message. */
export type Line<B = Body> = (Message<B> & { ev?: "message" }) | (Notice & { body?: undefined });

/** The events that a webhook gets. The feed has the others only if `types` names them. */
export type StoredEvent<B = Body> = Exclude<EventOfFeed<B>, { ev: "mark" | "typing" | "presence" }>;

export type EventName = EventOfFeed["ev"];

/** The events with these names, as in `FeedEvent<Body, "message">`. */
export type FeedEvent<B = Body, Name extends EventName = EventName> = Extract<EventOfFeed<B>, { ev: Name }> & {
  cursor: string;
};

export type ErrorCode =
  | ProtocolErrorCode
  // The package's own:
  | "disconnected"
  | "cannot_connect"
  | "no_answer"
  | "no_token"
  | "expired"
  | "discarded"
  | "bad_signature";

export class CaucusError extends Error {
  /** `text` becomes the `message`. */
  constructor(code: ErrorCode, text?: string, options?: { retry?: boolean; retry_after_ms?: number });
  code: ErrorCode;
  /** With "gap" and "closed": the UTF-8 bytes that the message's text has. */
  length?: number;
  /** Only with "closed". */
  status?: ClosedStatus;
  /** Refines `code`, for example "muted" for "forbidden". Use it instead of matching `message`, which may change. */
  reason?: TokenReason;
  /** Whether the same request may succeed later. */
  retry: boolean;
  retry_after_ms: number;
}
