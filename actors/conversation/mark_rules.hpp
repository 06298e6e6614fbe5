// Decides how long marks gather, and whom they concern (decision 0098).
#pragma once

#include "model/conversations/message.hpp"
#include "model/limits/conversations.hpp"
#include "model/time.hpp"

#include <algorithm>

namespace caucus {

/// The least time between two commands with marks, unless a batch is full. Two
/// people have nothing to gather: a message has only one reader.
[[nodiscard]] inline mono_ms mark_pause_ms(std::uint32_t members) {
  return std::clamp<mono_ms>((mono_ms{members} - 2)
                               * in_ms(limits::mark_pause_per_member),
                             0, in_ms(limits::mark_pause_max));
}

/// Whether a reader's marks may have passed a message of `author`.
[[nodiscard]] inline bool concerns_author(const member_row& author,
                                          mark_pair before, mark_pair after) {
  return (after.read > before.read && author.last_sent > before.read)
         || (after.delivered > before.delivered
             && author.last_sent > before.delivered);
}

} // namespace caucus
