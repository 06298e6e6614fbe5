// Unread state that a read position cannot express: unread thread replies, and
// the member's own messages after the read position (decision 0114).
//
// These structs are stored on disk, so new fields must be appended and have a
// default (support/codec.hpp).
#pragma once

#include "model/notifications/preferences.hpp"

namespace caucus {

/// A thread-only reply that a thread participant has not read.
struct unread_reply {
  static constexpr version_number added_in = 3;

  message_seq thread{};
  authored_seq message{};
  bool is_mention = false;

  bool operator==(const unread_reply&) const = default;
};

/// Appends `reply`. If the list is full, evicts the least informative reply.
void add_unread_reply(std::vector<unread_reply>& replies, unread_reply reply);

/// Adds `user` or moves them to the end. Ignores invalid or empty user ids.
void add_participant(std::vector<user_id>& participants, const user_id& user);

/// `count` of a member's own messages, the first of which is at `seq`.
struct own_messages {
  static constexpr version_number added_in = 3;

  message_seq seq{};
  std::uint64_t count = 1;

  bool operator==(const own_messages&) const = default;
};

void add_own_message(std::vector<own_messages>& sent, message_seq seq);
void remove_own_message(std::vector<own_messages>& sent, message_seq seq);

} // namespace caucus
