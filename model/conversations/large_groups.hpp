// Frames of a large group name the group, and not its members
// (docs/internals/decisions/0101-large-groups.md).
#pragma once

#include "model/conversations/message.hpp"
#include "model/limits/commands.hpp"

#include <optional>

namespace caucus {

/// True for all large groups, except those that rc.1 has left unchanged.
[[nodiscard]] inline bool uses_channel(const conversation_row& conv) noexcept {
  return conv.has_channel
         && conv.member_count > limits::small_group_members_max;
}

/// The members of a large group who get a frame.
struct group_audience {
  /// As in the group's row. So a relay notices a removal that it has missed.
  message_seq last_removal{};
  /// Only if the frame is that removal, and names its people: the one before.
  std::optional<message_seq> earlier_removal{};
  /// Only members who may read this entry. 0: no condition.
  message_seq readers_of{};
  /// Only members who may not read this entry. 0: no condition.
  message_seq kept_from{};

  /// `first_seq` is that of the member's row.
  [[nodiscard]] bool includes(message_seq first_seq) const noexcept {
    return (readers_of == message_seq{} || first_seq <= readers_of)
           && (kept_from == message_seq{} || first_seq > kept_from);
  }
};

} // namespace caucus
