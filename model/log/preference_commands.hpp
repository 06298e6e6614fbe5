// Commands of the log for a user's own preferences. The
// rules at the top of command.hpp hold.
#pragma once

#include "model/notifications/notification_settings.hpp"
#include "model/notifications/preferences.hpp"
#include "support/type_list.hpp"

namespace caucus {

/// Starts or ends a block, in the shard of `user`. A change writes an outbox
/// row. Result: `block_result`. `too_large`: the user blocks too many people.
struct set_block {
  static constexpr unsigned wire_id = 60;

  user_id user{};
  user_id blocked{};
  bool on = false;
};

/// Copies a block to the shard of `blocked`, or to that of the two people's
/// direct conversation. `fresh` is false if the copy is at least as new.
struct note_block {
  static constexpr unsigned wire_id = 61;

  user_id user{};
  user_id blocked{};
  bool on = false;
  std::uint64_t version = 0;
};

/// Replaces the settings, in the shard of `user`.
struct set_notifications {
  static constexpr unsigned wire_id = 146;
  static constexpr version_number added_in = 3;

  user_id user{};
  notification_settings settings{};
};

/// Sets a member's level. After `until_ms`, the last level without an end holds
/// again. Result: `written_rows` with this member, if anything has changed.
struct set_notify {
  static constexpr unsigned wire_id = 62;

  conv_id conv{};
  user_id user{};
  notify_level level = notify_level::all;
  unix_ms until_ms = 0;
};

/// Result: as for `set_notify`.
struct set_folder {
  static constexpr unsigned wire_id = 158;
  static constexpr version_number added_in = 3;

  conv_id conv{};
  user_id user{};
  conv_folder folder = conv_folder::main;
};

/// Result: as for `set_notify`.
struct set_draft {
  static constexpr unsigned wire_id = 159;
  static constexpr version_number added_in = 3;

  conv_id conv{};
  user_id user{};
  std::string draft{}; // empty: deletes it
  unix_ms now_ms = 0;
};

/// Sets a member's `unread_mark`, at the latest to the entry after `read`.
/// Result: as for `set_notify`. `message_not_found`: there is no such entry.
struct set_unread {
  static constexpr unsigned wire_id = 63;

  conv_id conv{};
  user_id user{};
  message_seq seq{};
};

/// Drops a member's `unread_replies` up to `seq`. Result: as for `set_notify`.
struct mark_replies {
  static constexpr unsigned wire_id = 154;
  static constexpr version_number added_in = 3;

  conv_id conv{};
  user_id user{};
  message_seq seq{};
  message_seq thread{}; // 0: all
};

using commands_of_preferences
  = type_list<set_block, note_block, set_notify, set_notifications, set_folder,
              set_draft, set_unread, mark_replies>;

} // namespace caucus
