// Types of react.js. A hook renders its component again only when its result changes.

import type { HTMLAttributes, ReactElement, ReactNode } from "react";
import type { Body, CaucusClient, Presence, Profile } from "./caucus.js";
import type { CaucusChatAttributes, CaucusChatElement } from "./element.js";
import type { ConnectionSnapshot, ConversationSnapshot, ConversationSummary, Receipt } from "./store.js";

export type {
  ConnectionSnapshot,
  ConversationSnapshot,
  ConversationSummary,
  Receipt,
  UnsentSnapshot,
} from "./store.js";

export interface CaucusChatProps extends CaucusChatAttributes, Omit<HTMLAttributes<CaucusChatElement>, "children"> {
  /** A new function at each render does no harm. */
  getToken: NonNullable<CaucusChatElement["getToken"]>;
  onUnread?: (count: number) => void;
}

/** <caucus-chat>: the inbox, or one conversation. It needs no provider. */
export function CaucusChat(props: CaucusChatProps): ReactElement;

/** Gives the hooks below it their client. You connect and close the client. */
export function CaucusProvider<B extends object = Body>(props: {
  client: CaucusClient<B>;
  children?: ReactNode;
}): ReactElement;

/** The client, for actions such as `send`, `markRead` and `loadOlder`. */
export function useClient<B extends object = Body>(): CaucusClient<B>;
/** The connection's state, and the user's id and rights. */
export function useConnection(): ConnectionSnapshot;
/** The user's conversations, the most recently active first. */
export function useInbox<B extends object = Body>(): readonly ConversationSummary<B>[];
/** The unread messages of all conversations. */
export function useUnreadTotal(): number;
/** Loads the newest messages and the rights. Null until the inbox is loaded, and
 * while the user is not a member. It marks nothing as read. */
export function useConversation<B extends object = Body>(
  conv: string | null | undefined,
): ConversationSnapshot<B> | null;
/** Loads a profile. Until then, `name` is the id. */
export function useProfile(user: string): Readonly<Profile>;
/** The same, but null without a user. */
export function useProfile(user: string | null | undefined): Readonly<Profile> | null;
/** The ids of the others who are typing. Report the user's own typing with `client.typing`. */
export function useTyping(conv: string | null | undefined): readonly string[];
/** A user's status and `last_seen`. Null until they are loaded. Without the right `find`, they
 * stay up to date only for partners, and for members of a group that a hook shows. */
export function usePresence(user: string | null | undefined): Readonly<Presence> | null;
/** For ticks at the user's own messages: a member has read one if `read >= seq`. Empty in a
 * group of more than 100 members. */
export function useReceipts(conv: string | null | undefined): readonly Receipt[];
