// Unread state that a read position cannot express: unread thread replies, and
// the member's own messages after the read position (decision 0114).
//
// These structs are stored on disk, so new fields must be appended and have a
// default (support/codec.hpp).
#pragma once

#include "model/notifications/preferences.hpp"

namespace caucus {

/// A reply that appears only in its thread, and that a participant in the
/// thread has not read.
struct unread_reply {
  static constexpr version_number added_in = 3;

  message_seq thread{};
  authored_seq message{};
  bool is_mention = false;

  bool operator==(const unread_reply&) const = default;
};

/// Appends `reply`. If the list is full, evicts a reply, preferably one whose
/// thread has a later unread reply.
void add_unread_reply(std::vector<unread_reply>& replies, unread_reply reply);

/// Appends `user` to a thread's participants, or moves an existing participant
/// to the end. Ignores invalid or empty user ids.
void add_participant(std::vector<user_id>& participants, const user_id& user);

/// Stands for `count` messages that a member sent after their read position.
/// The first has the sequence number `seq`.
struct own_messages {
  static constexpr version_number added_in = 3;

  message_seq seq{};
  std::uint64_t count = 1;

  bool operator==(const own_messages&) const = default;
};

void add_own_message(std::vector<own_messages>& sent, message_seq seq);
void remove_own_message(std::vector<own_messages>& sent, message_seq seq);

} // namespace caucus
