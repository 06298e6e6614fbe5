// The schemas that several fields share.
#pragma once

#include "model/contract/schema.hpp"
#include "model/conversations/stream.hpp"
#include "model/limits.hpp"
#include "model/limits/buttons.hpp"
#include "model/limits/directory.hpp"
#include "model/limits/files.hpp"
#include "model/limits/retention.hpp"
#include "model/snowflake.hpp"

namespace caucus::api {

// -- ids: a field of such a C++ type needs no schema --------------------------

inline constexpr auto user
  = text(1, limits::user_bytes_max)
      .matching(R"(^(?!\.{1,2}$)[A-Za-z0-9._@|+=~-]+$)")
      .named("UserId",
             "A user's id. Case matters. `.` and `..` are not allowed.");
inline constexpr auto conv
  = opaque(1, limits::conv_bytes_max)
      .named("ConvId", "A conversation's id, opaque to clients.");
inline constexpr auto seq
  = number(1).named("Seq", "An entry's position in its conversation's log.");
inline constexpr auto id
  = by_type.matching("^[1-9][0-9]{0,19}$")
      .named("Id", "A 64-bit number as a decimal string. That of a message "
                   "rises with `seq`.");
inline constexpr const char* expected_id
  = "A precondition: the `id` of the message at that seq. If it differs, the "
    "error is `message_not_found`. Needs cluster version 4.";
inline constexpr auto file
  = text(file_id_size, file_id_size)
      .matching("^[0-9a-f]+$")
      .named("FileId", "The last segment of an upload's address.");

// -- times --------------------------------------------------------------------

inline constexpr auto time
  = number(snowflake::epoch_ms)
      .named("Time", "Milliseconds since 1970-01-01 UTC.");
inline constexpr auto sent_time
  = number(1, limits::import_time_max)
      .refused_with("must be a time in ms since 1970")
      .named("SentTime", "Milliseconds since 1970-01-01 UTC. An imported "
                         "message keeps its old time.");
/// A time in seconds would be in 1970, and so be over at once.
inline constexpr auto until
  = number(snowflake::epoch_ms, limits::import_time_max)
      .refused_with(sent_time.refusal);
inline constexpr auto mute_end = until.or_zero().named(
  "MuteEnd", "The end of the mute, in ms since 1970. 0 ends it now.");
inline constexpr auto last_seen = number(0).named(
  "LastSeen",
  "Milliseconds since 1970-01-01 UTC; 0 for someone who was never online.");
inline constexpr auto token_time = number(0).named(
  "TokenTime",
  "Seconds until the session's token expires, and the session with it.");

// -- pages --------------------------------------------------------------------

/// Where a page begins, if the list's cursors have at most `bytes_max`.
constexpr schema after(std::uint64_t bytes_max) {
  return {.kind = form::text,
          .max = bytes_max,
          .about = "The `next` of the previous page."};
}

inline constexpr auto list_after = after(limits::list_cursor_bytes_max);
inline constexpr auto limit
  = clamped(0, limits::list_page_max)
      .named("Limit", "Rows of a page. 0 means the default.");
inline constexpr auto rows = list(0, limits::list_page_max);
inline constexpr auto next
  = opaque(1, unbounded)
      .named("Next", "Present if more rows follow. Pass it as `after`.");
inline constexpr auto cursor
  = text(0, limits::cursor_bytes_max)
      .named("Cursor", "A position in the event feed. Events that come from "
                       "there have it, others do not.");
inline constexpr auto resume_cursor
  = text(0, limits::cursor_bytes_max)
      .named("SyncCursor", "What a client knows of all its conversations. Pass "
                           "the newest one to `sync`.");
inline constexpr auto event_types
  = schema{form::event_name, 1}.list(0, limits::event_types_max);

// -- messages -----------------------------------------------------------------

inline constexpr auto head = number(0).named("Head", "A seq, or 0 for none.");
inline constexpr auto first_seq = number(1).named(
  "FirstSeq", "The conversation has no entry before this seq.");
inline constexpr auto seen = number(0).named(
  "Seen", "The answer comes from a replica that has at least this seq.");
inline constexpr auto since = head.list(0, limits::since_max);
inline constexpr auto cid
  = text(1, limits::cid_bytes_max)
      .named("Cid", "The client's own id of a message.");
inline constexpr auto retry_cid
  = text(0, limits::cid_bytes_max)
      .named(
        "RetryCid",
        "An idempotency key: a retry with the same one gets the first answer.");
inline constexpr auto body
  = json_object(limits::body_bytes_max)
      .named("Body", "Any object of at most 16 KiB, or 64 KiB if it was "
                     "streamed or imported. The node keeps it byte for byte.");
inline constexpr auto stored_body
  = json_object(limits::stream_body_bytes_max).named(body.name, body.about);
inline constexpr auto author
  = user.named("Author", "In whose name a service writes. The user need not be "
                         "a member. Others may not use it.");
inline constexpr auto mentions = list(0, limits::mentions_max);
inline constexpr auto mentions_all = by_type.named(
  "MentionScope", "The message mentions all members. `here` causes no push.");
inline constexpr auto files = list(0, limits::message_files_max);
inline constexpr auto reaction
  = label(1, limits::reaction_bytes_max)
      .named("Reaction",
             "Usually an emoji. A text that shows nothing is refused.");
inline constexpr auto clicked_action
  = text(0, limits::action_id_bytes_max)
      .named("ActionId", "The `id` of a button. An empty one takes the vote "
                         "back.");
inline constexpr auto credential = by_type.named(
  "CredentialKind",
  "How the deciding click was authenticated: a password or SSO `login`, a "
  "`token` from a back end or an external issuer, or an API `key`.");
inline constexpr auto vote_counts = number(0).list(1, limits::actions_max);
inline constexpr auto closed_status
  = all_but({stream_status::open})
      .named("ClosedStatus", "How a streamed message has ended.");
inline constexpr auto entries = reference("Entry");

// -- conversations ------------------------------------------------------------

inline constexpr auto kind
  = by_type.named("Kind", "The kind of a conversation.");
inline constexpr auto title
  = label(0, limits::title_bytes_max).named("Title", "A group's title.");
inline constexpr auto topic
  = line(0, limits::topic_characters_max)
      .named("Topic", "What a group is about. In a command or in "
                      "`conv.updated`, an empty one removes the topic.");
inline constexpr schema open{.about
                             = "Everyone who knows the group's id may join."};
inline constexpr auto role
  = by_type.named("MemberRole", "What a member may do in a group.");
inline constexpr auto members
  = list(0, limits::people_list_max, errc::too_many_members);
inline constexpr auto people_change = list(1, limits::people_change_max);
inline constexpr auto data
  = json_object(limits::data_bytes_max)
      .named("Data", "The product's own object, of at most 4 KiB.");
inline constexpr auto new_data = schema{form::data}.named(
  "NewData",
  "The product's own object, of at most 4 KiB. `{}` and `null` remove it.");
inline constexpr auto avatar
  = text(0, file_id_size)
      .matching("^([0-9a-f]{32})?$")
      .named("Avatar", "The id of a picture. In a command or in "
                       "`conv.updated`, an empty one removes the picture.");
inline constexpr auto keep_messages
  = number(limits::keep_messages_min.count(), limits::keep_messages_max.count())
      .or_zero()
      .refused_with("must be 0, or from 10 seconds to 100 years")
      .named("KeepMessages", "Older messages are removed, in seconds. 0 in "
                             "`conv.update` ends the group's own limit.");
inline constexpr auto read_only
  = by_type.named("ReadOnly", "Who cannot write. Services always can.");
inline constexpr auto history = by_type.named(
  "HistoryMode", "Whether new members can read earlier messages.");
inline constexpr auto check
  = text(0, limits::user_bytes_max)
      .named("CheckName",
             "The webhook that checks messages. Empty removes it.");
inline constexpr auto folder = by_type.named(
  "Folder", "Where the user keeps a conversation. The default is `main`.");
inline constexpr auto draft
  = json_object(limits::draft_bytes_max)
      .named("Draft",
             "What the user has begun to write: any object of at most 8 KiB.");
inline constexpr auto level
  = by_type.named("NotifyLevel", "Which messages notify the user.");

// -- users --------------------------------------------------------------------

inline constexpr auto token
  = opaque(1, limits::token_bytes_max)
      .named("AccessToken",
             "From `POST /api/v1/login`, or from a trusted issuer.");
inline constexpr auto display_name
  = line(0, limits::name_characters_max).named("Name", "A display name.");
inline constexpr auto about
  = line(0, limits::about_characters_max)
      .named("About", "A line that users write about themselves.");
inline constexpr auto search_text
  = prose(0, limits::name_bytes_max)
      .named("SearchText", "The beginning of an id, or of a word of a name. "
                           "Case and accents do not matter.");
inline constexpr auto server_role = by_type.named(
  "UserRole",
  "What a user may do on the server. `admin`: what an owner may do, in every "
  "group. `service`: a program, which may also act for others.");
inline constexpr schema restricted{.about
                                   = "The user has only the right `send` by "
                                     "default, and is not in the directory."};
inline constexpr auto origin
  = text(1, limits::origin_bytes_max)
      .named("Origin", "Who created the account. With it, `user.put` changes "
                       "no account of another origin or none.");
inline constexpr auto removal = by_type.named(
  "RemovalMode", "What becomes of the messages of a removed person.");
inline constexpr auto status
  = all_but({presence_status::invisible})
      .named("Status", "A user's status as others see it.");
inline constexpr auto own_status
  = all_but({presence_status::offline})
      .named(
        "OwnStatus",
        "The status that a user chooses. Others see `invisible` as `offline`.");
inline constexpr auto watched = list(1, limits::watches_max, errc::too_large);

// -- errors -------------------------------------------------------------------

inline constexpr auto token_reason
  = one_of({errc::password_reset, errc::removal_pending, errc::account_removed,
            errc::login_too_old})
      .named("TokenReason",
             "Why the token is not accepted. `login_too_old` comes with "
             "`forbidden`, the others with `bad_token`.");
inline constexpr auto error_code
  = all_but({errc::none, errc::not_leader, errc::node_taken, errc::node_removed,
             errc::overloaded, errc::incompatible, errc::password_reset,
             errc::removal_pending, errc::account_removed, errc::login_too_old})
      .named("ErrorCode", "Why a request was refused.");

} // namespace caucus::api
