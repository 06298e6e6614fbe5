// Events in a large group are published to one pub/sub channel for the group,
// instead of being addressed to each member
// (docs/internals/decisions/0101-large-groups.md).
#pragma once

#include "model/conversations/message.hpp"
#include "model/limits/commands.hpp"

#include <optional>

namespace caucus {

/// Whether events are published to the group's channel. True for all large
/// groups, except those that have not changed since rc.1.
[[nodiscard]] inline bool uses_channel(const conversation_row& conv) noexcept {
  return conv.has_channel
         && conv.member_count > limits::small_group_members_max;
}

/// Selects which members of a large group receive an event.
struct group_audience {
  /// The seq of the group's latest member removal. Lets a relay detect that it
  /// missed a removal and that its member list is stale.
  message_seq last_removal{};
  /// The seq of the previous removal. Set only if this event is itself the
  /// latest removal, and lists the removed users.
  std::optional<message_seq> earlier_removal{};
  /// If non-zero, selects only members who may read the entry at this seq.
  message_seq readers_of{};
  /// If non-zero, selects only members who may not read the entry at this seq.
  message_seq kept_from{};

  /// Whether a member with this `member_row::first_seq` receives the event.
  [[nodiscard]] bool includes(message_seq first_seq) const noexcept {
    return (readers_of == message_seq{} || first_seq <= readers_of)
           && (kept_from == message_seq{} || first_seq > kept_from);
  }
};

} // namespace caucus
