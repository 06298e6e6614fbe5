// Decides how long read and delivery receipts are batched, and who receives
// them (decision 0001).
#pragma once

#include "model/conversations/message.hpp"
#include "model/limits/conversations.hpp"
#include "model/time.hpp"

#include <algorithm>

namespace caucus {

/// The minimum interval between receipt batches, unless a batch is full. It is
/// 0 for two members: each message has one reader, so batching gains nothing.
[[nodiscard]] inline mono_ms mark_pause_ms(std::uint32_t members) {
  return std::clamp<mono_ms>((mono_ms{members} - 2)
                               * in_ms(limits::mark_pause_per_member),
                             0, in_ms(limits::mark_pause_max));
}

/// Whether a receipt may concern a message from `author`. The receipt moves a
/// member's read and delivery positions from `before` to `after`.
[[nodiscard]] inline bool concerns_author(const member_row& author,
                                          mark_pair before, mark_pair after) {
  return (after.read > before.read && author.last_sent > before.read)
         || (after.delivered > before.delivered
             && author.last_sent > before.delivered);
}

} // namespace caucus
