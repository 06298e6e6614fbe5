// Types of store.js. Snapshots are frozen, with everything in them.

import type { Body, CaucusClient, CaucusError, Conversation, Line, Message, Profile,
              Right, Unsent } from "./caucus.js";

export type ConnectionSnapshot = Pick<CaucusClient, "state" | "me" | "rights">;

export type ConversationSummary<B = Body> = Pick<Conversation<B>,
  | "conv" | "kind" | "title" | "avatar" | "peer" | "open" | "role" | "members" | "created"
  | "data" | "read" | "unread" | "firstUnread" | "mentioned" | "notify" | "last" | "activeAt"
  | "unreadReplies" | "folder" | "draft">;

/** After a failure, call the client's `retry(cid)` or `discard(cid)`. */
export type UnsentSnapshot<B = Body> = Readonly<Omit<Unsent<B>, "user" | "refusal">
  & ({ state: "sending"; error?: undefined } | { state: "failed"; error: CaucusError })>;

export interface ConversationSnapshot<B = Body>
  extends ConversationSummary<B>, Pick<Conversation, "mutedUntil" | "readOnly"> {
  /** The loaded messages, the oldest first. */
  readonly messages: readonly Readonly<Message<B>>[];
  /** The same, with the notices between them. */
  readonly lines: readonly Readonly<Line<B>>[];
  /** The user's messages that are not in `messages` yet. */
  readonly unsent: readonly UnsentSnapshot<B>[];
  /** Whether the client's `loadOlder` has more. */
  readonly hasOlder: boolean;
  /** Empty until they are loaded. */
  readonly rights: readonly Right[];
}

export class CaucusStore<B extends object = Body> {
  /** Make one for each client. It listens for as long as the client lives. */
  constructor(client: CaucusClient<B>);
  /** Calls the listener when a snapshot may have changed. Returns a function that
   * removes it. */
  readonly subscribe: (listener: () => void) => () => void;

  /** The connection's state, and the user's id and rights. */
  connection(): ConnectionSnapshot;
  /** The client's `conversations`, the most recently active first. */
  inbox(): readonly ConversationSummary<B>[];
  /** The unread messages of `inbox`. For all, call the client's `loadAllConversations`. */
  unreadTotal(): number;
  /** Null until the inbox is loaded, and while the user is not a member. */
  conversation(conv: string): ConversationSnapshot<B> | null;
  /** Until `watchProfile` has loaded it, `name` is the id. */
  profile(user: string): Readonly<Profile>;

  /** Loads the newest messages and the rights, as soon as that is possible. Returns a
   * function that ends the watch. */
  watchConversation(conv: string): () => void;
  /** Loads a profile, and again when it changes. Returns a function that ends the watch. */
  watchProfile(user: string): () => void;
}
