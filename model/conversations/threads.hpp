// What a member's read mark cannot say: which replies in threads are unread,
// and which later messages are the member's own (decision 0114). These structs
// are stored (support/codec.hpp).
#pragma once

#include "model/notifications/preferences.hpp"

namespace caucus {

/// A reply that is only in its thread, and that a participant has not read.
struct unread_reply {
  static constexpr version_number added_in = 3;

  message_seq thread{};
  authored_seq message{};
  bool is_mention = false;

  bool operator==(const unread_reply&) const = default;
};

/// Keeps the oldest first. A full list forgets the reply that says least.
void add_unread_reply(std::vector<unread_reply>& replies, unread_reply reply);

/// Keeps the latest last. Hooks take no part.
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
