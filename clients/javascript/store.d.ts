// Types of store.js. Snapshots are frozen, with everything in them.

import type {
  Body,
  CaucusClient,
  CaucusError,
  Conversation,
  Line,
  Member,
  Message,
  Presence,
  Profile,
  Right,
  Unsent,
} from "./caucus.js";

export type ConnectionSnapshot = Pick<CaucusClient, "state" | "me" | "rights">;

export type ConversationSummary<B = Body> = Pick<
  Conversation<B>,
  | "conv"
  | "kind"
  | "title"
  | "avatar"
  | "peer"
  | "open"
  | "role"
  | "members"
  | "created"
  | "data"
  | "read"
  | "unread"
  | "firstUnread"
  | "mentioned"
  | "notify"
  | "last"
  | "activeAt"
  | "unreadReplies"
  | "folder"
  | "draft"
>;

/** After a failure, call the client's `retry(cid, conv)` or `discard(cid, conv)`. */
export type UnsentSnapshot<B = Body> = Readonly<
  Omit<Unsent<B>, "user" | "refusal"> &
    ({ state: "sending"; error?: undefined } | { state: "failed"; error: CaucusError })
>;

export interface ConversationSnapshot<B = Body>
  extends ConversationSummary<B>,
    Pick<Conversation, "mutedUntil" | "readOnly"> {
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

/** How far another member has received and read a conversation. */
export type Receipt = Readonly<Pick<Member, "user" | "delivered" | "read">>;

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
  /** The ids of the others who are typing. A group needs `watchTyping`. */
  typing(conv: string): readonly string[];
  /** Null until `watchPresence` has loaded it. */
  presence(user: string): Readonly<Presence> | null;
  /** Needs `watchReceipts`. Compare them with the seqs of the user's own messages: the node
   * reports no other progress. Empty in a group of more than 100 members. */
  receipts(conv: string): readonly Receipt[];

  /** Loads the newest messages and the rights, as soon as that is possible. It includes
   * `watchTyping`. Returns a function that ends the watch. */
  watchConversation(conv: string): () => void;
  /** Watches a group, also after a reconnect, for its members' typing and new names. The node
   * allows 20 at a time. Returns a function that ends the watch. */
  watchTyping(conv: string): () => void;
  /** Loads a user's presence and follows it. Without the right `find`, and beyond 100 users,
   * it follows only partners and members of watched groups. Returns a function that ends the watch. */
  watchPresence(user: string): () => void;
  /** Loads the receipts and follows them. Returns a function that ends the watch. */
  watchReceipts(conv: string): () => void;
  /** Loads a profile, and again when it changes. Returns a function that ends the watch. */
  watchProfile(user: string): () => void;
}
