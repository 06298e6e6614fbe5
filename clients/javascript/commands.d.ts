// The fields and the answer of each command. A test compares them with
// docs/reference/asyncapi.yaml.

import type { Ack, Body, ClosedStatus, ConversationInfo, ConversationRow, Data, Empty,
              Entered, FeedEvent, FileLink, FileRef, Hello, Hook, ImportedMessage, Invite,
              ListedGroup, MatchPage, Member, MemberRole, Message, MessageQuery,
              Moderation, NotifyLevel, Page, Paging, Presence, Profile, PushDevice, Removal,
              Report, RightsPatch, Status, SyncPage, Token, UploadState, User, UserRole }
  from "./types.js";

type InConv = { conv: string };
type OfMessage = { conv: string; seq: number };
type OfUser = { user: string };
type Paged<Name extends string, Row> = Record<Name, Row[]> & { next?: string };
type Found<B> = { conv: string; messages: Message<B>[]; more: boolean };

/** name -> [fields, answer] */
export interface Commands<B = Body> {
  hello: [{ token: string; device?: string; agent?: string; status?: Status;
            since?: Record<string, number> }, Hello];
  "token.renew": [{ token: string }, { token_s: number }];
  sync: [{ since?: Record<string, number>; after?: string }, SyncPage<B>];

  "msg.send": [InConv & { cid: string; body: B; mentions?: string[]; files?: FileRef[];
                          from?: string; reply_to?: number; stream?: boolean }, Ack];
  "msg.append": [OfMessage & { offset: number; text: string; from?: string },
                 { length: number }];
  "msg.close": [OfMessage & { status?: ClosedStatus; from?: string },
                { status: ClosedStatus; length: number }];
  "msg.edit": [OfMessage & { body: B; cid?: string }, Entered];
  "msg.delete": [OfMessage, Entered];
  "msg.react": [OfMessage & { reaction: string; on?: boolean; cid?: string }, Entered];
  "msg.pin": [OfMessage & { on?: boolean }, Entered];
  "msg.history": [InConv & { before?: number; after?: number; limit?: number; seen?: number;
                             entries?: boolean; thread?: number; linearizable?: boolean },
                  Page<B>];
  "msg.get": [InConv & { seqs: number[]; seen?: number }, Found<B>];
  "msg.search": [MessageQuery, MatchPage<B>];
  "msg.import": [InConv & { messages: ImportedMessage<B>[] }, InConv & { added: number }];
  "msg.report": [OfMessage & { reason?: string }, Empty];
  "report.list": [Paging, Paged<"reports", Report<B>>];
  "report.close": [OfMessage & { delete_message?: boolean }, Empty];
  "mark.delivered": [OfMessage, Empty];
  "mark.read": [OfMessage, Empty];
  "mark.unread": [OfMessage, Empty];
  typing: [InConv & { on: boolean }, Empty];

  "conv.create": [{ kind: "direct" | "group"; members: string[]; title?: string;
                    open?: boolean; cid?: string; data?: Data | null },
                  InConv & { created: boolean }];
  "conv.put": [InConv & Moderation & {
                 title?: string; members?: string[]; open?: boolean; public?: boolean;
                 data?: Data | null; restore?: boolean; rights?: RightsPatch; check?: string },
               InConv & { created: boolean }];
  "conv.update": [InConv & Moderation & {
                    title?: string; open?: boolean; keep_messages_s?: number; avatar?: string;
                    data?: Data | null; members?: string[]; role?: MemberRole }, Entered];
  "conv.delete": [InConv, Empty];
  "conv.info": [InConv, ConversationInfo];
  "conv.list": [Paging, Paged<"conversations", ConversationRow & { last?: Message<B> }>];
  "conv.members": [InConv & Paging, InConv & Paged<"members", Member>];
  "conv.pins": [InConv & { before?: number; seen?: number }, Found<B>];
  "conv.join": [InConv, Entered];
  "conv.leave": [InConv, Entered];
  "conv.add": [InConv & { members: string[] }, Entered];
  "conv.remove": [InConv & { members: string[] }, Entered];
  "conv.mute": [InConv & OfUser & { until: number }, Entered];
  "conv.notify": [InConv & { level: NotifyLevel; until?: number }, Empty];
  "group.list": [Paging & { text?: string; all?: boolean; with_direct?: boolean },
                 Paged<"groups", ListedGroup>];
  "hook.create": [InConv & { name: string }, Hook];
  "hook.list": [InConv, { hooks: Hook[] }];
  "hook.revoke": [InConv & { id: string }, Empty];
  "invite.create": [{ conv?: string; expires_s?: number; max_uses?: number; cid?: string },
                    Invite];
  "invite.list": [Paging & { conv?: string }, Paged<"invites", Invite>];
  "invite.revoke": [{ id: string }, Empty];
  "invite.accept": [{ code: string }, { conv?: string }];

  "presence.set": [{ status: Status }, Empty];
  "presence.watch": [{ conv?: string; users?: string[] }, { presence?: Presence[] }];
  "presence.unwatch": [{ conv?: string; users?: string[] }, Empty];
  "contact.add": [OfUser, Presence];
  "contact.remove": [OfUser, Empty];
  "contact.list": [Paging, Paged<"contacts", Presence>];
  "block.add": [OfUser, Empty];
  "block.remove": [OfUser, Empty];
  "block.list": [Paging, Paged<"users", string>];
  "push.register": [PushDevice, Empty];
  "push.unregister": [{ device: string }, Empty];
  "profile.set": [{ name?: string; about?: string; avatar?: string },
                  Omit<Profile, "removed">];
  "profile.get": [{ users: string[] }, { profiles: Profile[] }];
  "account.remove": [Removal, User];

  "user.put": [OfUser & { name?: string; data?: Data | null; role?: UserRole; disabled?: boolean;
                          operator?: boolean; password_hash?: string; origin?: string;
                          restricted?: boolean; rights?: RightsPatch }, User];
  "user.info": [OfUser, User];
  "user.list": [Paging & { text?: string }, Paged<"users", User>];
  "user.search": [{ text?: string; conv?: string; limit?: number },
                  { profiles: Profile[]; more: boolean }];
  "user.token": [OfUser & { ttl_s?: number }, Token];
  "user.reset": [OfUser, OfUser & { code: string; expires: number }];
  "user.logout": [OfUser, Empty];
  "user.remove": [OfUser & Removal, User];

  "file.begin": [{ conv?: string; size: number; name?: string; type?: string; cid?: string },
                 UploadState];
  "file.info": [{ id: string }, UploadState];
  "file.cancel": [{ id: string }, Empty];
  "file.link": [{ ids: string[] }, { links: Omit<FileLink, "url">[] }];
  "event.list": [Paging & { types?: string[]; wait_s?: number },
                 { events: FeedEvent<B>[]; next: string }];
}

export type Op = keyof Commands;
export type Fields<Name extends Op, B = Body> = Commands<B>[Name][0];
export type Answer<Name extends Op, B = Body> = Commands<B>[Name][1];

/** The fields of a command, without those that its method fills in. */
export type Options<Name extends Op, Filled extends keyof Fields<Name>>
  = Omit<Fields<Name>, Filled>;

/** The fields as an argument, which is optional if all of them are. */
export type FieldsArgument<Name extends Op, B> = {} extends Fields<Name, B>
  ? [fields?: Fields<Name, B> & { as?: string }]
  : [fields: Fields<Name, B> & { as?: string }];
