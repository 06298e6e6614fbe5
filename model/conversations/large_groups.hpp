// Events in a large group are published to one pub/sub channel for the group,
// instead of being addressed to each member
// (docs/internals/decisions/0101-large-groups.md).
#pragma once

#include "model/conversations/message.hpp"
#include "model/limits/commands.hpp"

#include <optional>

namespace caucus {

/// Whether the chat group's events are published to its own pub/sub channel,
/// instead of to each member. True for all large groups, except those that have
/// not changed since rc.1.
[[nodiscard]] inline bool uses_channel(const conversation_row& conv) noexcept {
  return conv.has_channel
         && conv.member_count > limits::small_group_members_max;
}

/// Selects which members of a large group receive an event.
struct group_audience {
  /// The sequence number at which a member was last removed from the chat
  /// group. Lets a fan-out actor detect that it missed a removal, so that its
  /// cached member list is stale.
  message_seq last_removal{};
  /// The sequence number of the member removal before `last_removal`. Set only
  /// if the event being delivered is itself the latest removal and lists the
  /// removed users.
  std::optional<message_seq> earlier_removal{};
  /// If non-zero, the event goes only to members whose visible history includes
  /// this sequence number.
  message_seq readers_of{};
  /// If non-zero, the event goes only to members whose visible history starts
  /// after this sequence number.
  message_seq kept_from{};

  /// Whether a member whose visible history starts at `first_seq` receives the
  /// event.
  [[nodiscard]] bool includes(message_seq first_seq) const noexcept {
    return (readers_of == message_seq{} || first_seq <= readers_of)
           && (kept_from == message_seq{} || first_seq > kept_from);
  }
};

} // namespace caucus
