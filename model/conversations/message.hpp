// Conversations, members and users, as they are stored. New fields go
// at the end and have a default, and no field is ever removed, reordered or
// given another meaning (support/codec.hpp).
#pragma once

#include "model/accounts/key_grant.hpp"
#include "model/accounts/password_reset.hpp"
#include "model/accounts/removal.hpp"
#include "model/conversations/threads.hpp"
#include "model/files/file.hpp"
#include "model/ids.hpp"
#include "model/notifications/notification_settings.hpp"
#include "model/notifications/preferences.hpp"
#include "model/rights/conv_policy.hpp"
#include "model/time.hpp"
#include "support/bytes.hpp"
#include "support/version_marks.hpp"

#include <memory>
#include <optional>
#include <variant>

namespace caucus {

/// The name of an enum's value. `names` are those of all values, in the order
/// of their numbers.
template <class Enum, std::size_t Count>
[[nodiscard]] constexpr std::string_view
name_in(const std::string_view (&names)[Count], Enum value) noexcept {
  constexpr auto first = [] {
    if constexpr (requires { Enum::first; })
      return static_cast<std::size_t>(Enum::first);
    return std::size_t{0};
  }();
  static_assert(static_cast<std::size_t>(Enum::last) - first + 1 == Count,
                "every enum value must have a name");
  const auto i = static_cast<std::size_t>(value) - first;
  return i < Count ? names[i] : "unknown";
}

/// What a member may do. Numbers are on disk: never renumber.
enum class member_role : std::uint8_t {
  owner = 1,
  admin = 2,
  member = 3,
  first = owner,
  last = member,
};

/// The kind of a conversation.
enum class conv_kind : std::uint8_t {
  direct = 1,
  group = 2,
  first = direct,
  last = group,
};

[[nodiscard]] constexpr std::string_view to_string(conv_kind kind) noexcept {
  return name_in({"direct", "group"}, kind);
}

[[nodiscard]] constexpr std::string_view to_string(member_role role) noexcept {
  return name_in({"owner", "admin", "member"}, role);
}

/// The order of a user's list of conversations.
enum class list_order : std::uint8_t { id = 0, recent = 1, last = recent };

[[nodiscard]] constexpr std::string_view to_string(list_order order) noexcept {
  return name_in({"id", "recent"}, order);
}

/// How present a user is. Numbers are on disk: never renumber. Others never see
/// `invisible`: they see `offline`.
enum class presence_status : std::uint8_t {
  offline = 0,
  online = 1,
  away = 2,
  busy = 3,
  invisible = 4,
  last = invisible,
};

[[nodiscard]] constexpr std::string_view
to_string(presence_status status) noexcept {
  return name_in({"offline", "online", "away", "busy", "invisible"}, status);
}

/// What a user may do on the server. Numbers are on disk: never renumber.
enum class user_role : std::uint8_t {
  member = 0,
  /// Looks after people and groups: may do in every group what an owner may do,
  /// but nothing in the direct conversations of others.
  admin = 1,
  /// A program: may do everything in every conversation, and act for any user.
  service = 2,
  last = service,
};

[[nodiscard]] constexpr std::string_view to_string(user_role role) noexcept {
  return name_in({"member", "admin", "service"}, role);
}

/// How far a member has received and read a conversation.
struct mark_pair {
  message_seq delivered{};
  message_seq read{};

  bool operator==(const mark_pair&) const = default;
};

/// A member of a conversation. The marks only move forward.
struct member_row {
  user_id user{};
  member_role role = member_role::member;
  message_seq delivered{};
  message_seq read{};
  /// The `ordinal` of the entry at `read`. Later messages are unread.
  std::uint64_t read_ordinal = 0;
  /// The marks that others see, if the member was invisible when they moved.
  std::optional<mark_pair> shown{};
  // Only the member sees the next three.
  std::optional<notify_rule> notify{}; // empty: all messages notify
  std::optional<unread_mark> unread{};
  /// Who has mentioned the member after `read`. Only the row on disk is up to
  /// date.
  author_list mentioned_by{};
  /// Earlier entries are hidden from the member: see `seen_by`. 0: none are.
  message_seq first_seq{};
  unix_ms muted_until_ms = 0; // may be in the past
  /// The stamp of the last receipt or preference. A stamp is the index of the
  /// Raft log entry that changed a row. `sync` compares stamps with its cursor,
  /// and 0 is older than every cursor.
  log_index changed_at{};
  /// The member's newest message, imports aside. 0: none is known.
  message_seq last_sent{};
  conv_folder folder{};
  /// The stamp of the member's row in the table `draft`. 0: there is none.
  log_index drafted_at{};
  /// The member's own messages after `read`, which are not unread.
  std::vector<own_messages> sent_ahead{};
  /// Only the row on disk is up to date.
  std::vector<unread_reply> unread_replies{};
  silenced_seqs silenced{};
  /// A device may show a push, so the user's shard must hear of the next read.
  bool has_notification = false;
  /// The head when the member came in. 0: a founder, or a member since rc.1.
  message_seq joined_after{};

  static constexpr std::tuple added_fields{
    added_field{&member_row::changed_at, 3},
    added_field{&member_row::last_sent, 3},
    added_field{&member_row::folder, 3},
    added_field{&member_row::drafted_at, 3},
    added_field{&member_row::sent_ahead, 3},
    added_field{&member_row::unread_replies, 3},
    added_field{&member_row::silenced, 3},
    added_field{&member_row::has_notification, 3},
    added_field{&member_row::joined_after, 3}};

  bool operator==(const member_row&) const = default;
};

/// A conversation, without its members and messages.
struct conversation_row {
  conv_id conv{};
  conv_kind kind = conv_kind::group;
  std::string title{};
  user_id creator{};
  unix_ms created_ms = 0;
  /// The newest entry's seq.
  message_seq head{};
  /// The newest entry's id; the sequencer never leases below it.
  message_id last_id{};
  std::uint32_t member_count = 0;
  /// Members with the role `owner`. A group has at least one, unless everybody
  /// has left, or a back end manages it.
  std::uint32_t owner_count = 0;
  /// Anybody may join, and every member may add others.
  bool open = false;
  /// The newest entry's `ordinal`, and the seq of the newest message.
  std::uint64_t ordinal = 0;
  message_seq last_message{};
  /// Members who can be reached by push.
  std::uint32_t reachable = 0;
  /// Direct, without a message yet: only users who asked for it are members.
  bool unannounced = false;
  /// The pinned messages, the newest pin last.
  std::vector<message_seq> pins{};
  /// A JSON object of the product's own, which all members see. Empty: none.
  std::string data{};
  /// Not 0: a conversation with this id was deleted before, and this one
  /// continues its numbers after this seq.
  message_seq start{};
  /// Nobody reads an entry before this seq, even if its row still exists. Above
  /// `start`, and at most `head` + 1.
  message_seq first_seq{1};
  /// Direct: one of the two people blocks the other.
  bool blocked = false;
  /// While it is open, anybody may join, although its id can be guessed.
  bool is_public = false;
  /// Always equal to `open`. Only rc.1 reads it.
  bool listed = false;
  /// Older messages are removed. 0: only `--keep-messages` counts.
  std::uint32_t keep_messages_s = 0;
  file_id avatar{};                    // empty: none
  std::optional<conv_policy> policy{}; // read it with `policy_of`
  std::vector<message_seq> streams{};  // the open messages, the oldest first
  /// The stamp of the last entry, expiry or join.
  log_index changed_at{};
  /// The stamp of the last mark that other members see. Only the row on disk is
  /// up to date.
  log_index marked_at{};
  /// The time of `last_message`. 0: none, or it is older than stamps.
  unix_ms last_message_ms = 0;
  /// The group is large, or was once: its members' nodes subscribe to it.
  bool has_channel = false;
  /// With `has_channel`: nobody has left or was removed after this entry.
  message_seq last_removal{};
  /// Who has last mentioned all members. Only the row on disk is up to date.
  author_list mentioned_by{};
  std::string topic{};
  /// The last entries that have closed streamed messages. Only the row on disk
  /// is up to date.
  std::vector<message_seq> closes{};

  static constexpr std::tuple added_fields{
    added_field{&conversation_row::changed_at, 3},
    added_field{&conversation_row::marked_at, 3},
    added_field{&conversation_row::last_message_ms, 3},
    added_field{&conversation_row::has_channel, 3},
    added_field{&conversation_row::mentioned_by, 3},
    added_field{&conversation_row::last_removal, 3},
    added_field{&conversation_row::topic, 3},
    added_field{&conversation_row::closes, 3}};

  bool operator==(const conversation_row&) const = default;
};

[[nodiscard]] inline const conv_policy& policy_of(const conversation_row& row) {
  static const conv_policy defaults;
  return row.policy ? *row.policy : defaults;
}

/// A row of a user's list of conversations, kept in the user's shard.
struct membership_row {
  static constexpr unsigned wire_id = 0; // in outbox_row

  conv_id conv{};
  conv_kind kind = conv_kind::group;
  /// The other person of a direct conversation; else empty.
  user_id peer{};
  unix_ms since_ms = 0;
  /// The seq of the entry that added or removed the user. The row with the
  /// higher version wins, in whatever order they arrive.
  message_seq version{};
  /// The user is no longer in the conversation.
  bool gone = false;
  /// Whose share of the user's list this row takes: see `conversation_counts`.
  /// Empty: nobody's, because a back end or a direct message has added it.
  user_id adder{};
  /// The stamp of the user's shard.
  log_index changed_at{};
  /// As in the group's row, but never with `gone`. Wins against the same
  /// `version`, because a join without an entry has that of the entry before.
  bool has_channel = false;

  static constexpr std::tuple added_fields{
    added_field{&membership_row::changed_at, 3},
    added_field{&membership_row::has_channel, 3}};

  bool operator==(const membership_row&) const = default;
};

/// How many conversations a user is in.
struct conversation_counts {
  std::uint32_t all = 0;
  std::uint32_t groups = 0;
  /// Added by the user or by one of the user's contacts: at most
  /// limits::own_conversations_max.
  std::uint32_t own = 0;
  /// Added by other people, who share limits::added_conversations.
  std::uint32_t added = 0;

  bool operator==(const conversation_counts&) const = default;
};

/// A user, without credentials.
struct user_row {
  user_id user{};
  std::string name{};
  unix_ms created_ms = 0;
  /// When the user was last seen online; 0: never.
  unix_ms last_seen_ms = 0;
  /// `chosen`, `offline` without a session, or `away` without an active one.
  /// This is what the shard's log says: a new leader uses it until it knows the
  /// sessions.
  presence_status status = presence_status::offline;
  /// How many contacts the user has.
  std::uint32_t contacts = 0;
  /// The status to show while the user has a session. Never `offline`.
  presence_status chosen = presence_status::online;
  /// A JSON object of the product's own, for services and admins only. Empty:
  /// none.
  std::string data{};
  user_role role = user_role::member;
  /// The user cannot log in. The same as in the user's token_rule.
  bool disabled = false;
  /// A back end created the account, and nobody has had a way to log in yet.
  bool unclaimed = false;
  /// Who created the account, in the creator's own words. Empty: not said.
  std::string origin{};
  /// What service keys have made here. Clients never see it.
  key_grants grants{};
  conversation_counts conversations{};
  /// An admin who may also do everything that an operator's token allows.
  bool is_operator = false;
  std::optional<password_reset> last_reset{};
  /// The user's own line in the profile, which everybody may read.
  std::string about{};
  /// Present: the row only keeps the id from being given out again.
  std::optional<user_removal> removal{};
  file_id avatar{}; // empty: none
  /// Has only the right `send` by default, and is not in the directory.
  bool restricted = false;
  std::optional<right_overrides> rights{};
  std::optional<notification_settings> notifications{};
  /// A person uses a session, even if invisibly. Clients never see this.
  bool is_active = false;
  /// Never stored: a reader copies it from the credentials on request.
  bool has_second_factor = false;

  static constexpr std::tuple added_fields{
    added_field{&user_row::notifications, 3},
    added_field{&user_row::is_active, 3},
    added_field{&user_row::has_second_factor, 4}};

  bool operator==(const user_row&) const = default;
};

/// Somebody who is told about a user's presence, kept in that user's shard.
struct watcher_row {
  static constexpr unsigned wire_id = 1; // in outbox_row

  user_id watcher{};
  /// Rises with each change by the watcher. The row with the higher version
  /// wins, in whatever order they arrive.
  std::uint64_t version = 0;
  /// The watcher has stopped. The row stays, so that an older change loses.
  bool gone = false;

  bool operator==(const watcher_row&) const = default;
};

// -- push notifications -------------------------------------------------------

/// The service that reaches a device. Numbers are on disk: never renumber.
enum class push_kind : std::uint8_t {
  webhook = 1,
  webpush = 2,
  fcm = 3,
  apns = 4,
  first = webhook,
  last = apns,
};

[[nodiscard]] constexpr std::string_view to_string(push_kind kind) noexcept {
  return name_in({"webhook", "webpush", "fcm", "apns"}, kind);
}

/// A device that a user registered.
struct push_device {
  /// The user's own name for it.
  std::string device{};
  push_kind kind = push_kind::webhook;
  /// webhook, webpush: the URL. fcm, apns: the service's token for the device.
  std::string target{};
  /// webhook: the secret that signs requests. webpush: the browser's public key
  /// (65 bytes). Else empty.
  std::string key{};
  /// webpush: the browser's secret (16 bytes). Else empty.
  std::string auth{};
  /// Whether `key` is encrypted with `token.key`.
  bool is_encrypted = false;
  /// It wants to hear when a notification is out of date.
  bool clears = false;
  /// fcm, apns: what the phone shows, in the app's language. Empty: English.
  std::string notification_body{};
  /// The id of the login that has registered it. 0: no listed one.
  std::uint64_t login = 0;

  static constexpr std::tuple added_fields{
    added_field{&push_device::is_encrypted, 3},
    added_field{&push_device::clears, 3},
    added_field{&push_device::notification_body, 3},
    added_field{&push_device::login, 3}};

  bool operator==(const push_device&) const = default;
};

/// A push to one device that was given up.
struct failed_push {
  conv_id conv{};
  message_seq after{}; // the push was about the messages in (after, seq]
  message_seq seq{};
  unix_ms at_ms = 0;
  std::string device{};
  std::string reason{};

  bool operator==(const failed_push&) const = default;
};

/// Tells a conversation whether a member can be reached by push.
struct push_reach {
  static constexpr unsigned wire_id = 2; // in outbox_row

  /// Empty: all conversations of the user.
  conv_id conv{};
  bool on = false;

  bool operator==(const push_reach&) const = default;
};

/// The user of an outbox row can log in for the first time, and joins the
/// server's default groups.
struct newcomer {
  static constexpr unsigned wire_id = 9; // in outbox_row
  static constexpr version_number added_in = 3;

  bool operator==(const newcomer&) const = default;
};

/// What a user's devices were told about a conversation.
struct pushed_row {
  static constexpr version_number added_in = 3;

  message_seq seq{};     // the `cause` of the last alert
  bool is_shown = false; // its notification was not cleared

  bool operator==(const pushed_row&) const = default;
};

/// A member has read something, so a notification may be out of date.
struct notification_check {
  static constexpr unsigned wire_id = 20; // in outbox_row
  static constexpr version_number added_in = 3;

  conv_id conv{};

  bool operator==(const notification_check&) const = default;
};

/// A row of the durable outbox: work that the shard of `user` must still do.
struct outbox_row {
  std::uint64_t row = 0;
  user_id user{};
  /// The user's list of conversations changes. Or somebody starts or stops
  /// watching the user, with the version `row`. Or pushes can reach the user,
  /// or no longer, which the shards of the user's conversations must know.
  std::variant<membership_row, watcher_row, push_reach, block_change, newcomer,
               notification_check>
    work{};

  /// Null: the work is of another kind.
  template <class Kind>
  [[nodiscard]] const Kind* as() const noexcept {
    return get_if<Kind>(&work);
  }

  bool operator==(const outbox_row&) const = default;
};

} // namespace caucus
