// Type declarations for react.js. Each hook re-renders its component only when its result changes.

import type { HTMLAttributes, ReactElement, ReactNode } from "react";
import type { Body, CaucusClient, Presence, Profile } from "./caucus.js";
import type { CaucusChatAttributes, CaucusChatElement, CaucusChatError } from "./element.js";
import type { ConnectionSnapshot, ConversationSnapshot, ConversationSummary, Receipt } from "./store.js";

export type {
  ConnectionSnapshot,
  ConversationSnapshot,
  ConversationSummary,
  Receipt,
  UnsentSnapshot,
} from "./store.js";

export interface CaucusChatProps
  extends CaucusChatAttributes,
    Omit<HTMLAttributes<CaucusChatElement>, "children" | "onError"> {
  /** Provides the user's token. The function does not need to be memoised. */
  getToken: NonNullable<CaucusChatElement["getToken"]>;
  onUnread?: (count: number) => void;
  onError?: (error: CaucusChatError) => void;
}

/** Renders <caucus-chat>, which shows the inbox or one conversation. Does not need a CaucusProvider. */
export function CaucusChat(props: CaucusChatProps): ReactElement;

/** Provides `client` to the hooks in its subtree. You are responsible for connecting and closing the client. */
export function CaucusProvider<B extends object = Body>(props: {
  client: CaucusClient<B>;
  children?: ReactNode;
}): ReactElement;

/** The client, for actions such as `send`, `markRead` and `loadOlder`. */
export function useClient<B extends object = Body>(): CaucusClient<B>;
/** The connection state, and the user's id and permissions. */
export function useConnection(): ConnectionSnapshot;
/** The user's conversations, the most recently active first. */
export function useInbox<B extends object = Body>(): readonly ConversationSummary<B>[];
/** The total unread count across all conversations. */
export function useUnreadTotal(): number;
/**
 * Loads a conversation's latest messages and the user's permissions in it. Returns null until the inbox is loaded, or
 * if the user is not a member. Does not mark anything as read.
 */
export function useConversation<B extends object = Body>(
  conv: string | null | undefined,
): ConversationSnapshot<B> | null;
/** Loads a user's profile. While it is loading, `name` is the user id. */
export function useProfile(user: string): Readonly<Profile>;
/** Loads a user's profile, or returns null if `user` is not set. */
export function useProfile(user: string | null | undefined): Readonly<Profile> | null;
/** The ids of the other users who are typing. Report the current user's typing with `client.typing`. */
export function useTyping(conv: string | null | undefined): readonly string[];
/**
 * A user's presence status and `last_seen`, or null while loading. Without permission to look up users (`find`), live
 * updates arrive only for direct-message peers and for members of a group that another hook is watching.
 */
export function usePresence(user: string | null | undefined): Readonly<Presence> | null;
/**
 * The members' read and delivery positions, for showing receipts: a member has read a message if `read >= seq`. Empty
 * in groups with more than 100 members.
 */
export function useReceipts(conv: string | null | undefined): readonly Receipt[];
