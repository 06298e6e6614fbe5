// Limits of blocks, notification levels, drafts and unread messages.
#pragma once

#include <cstddef>

namespace caucus::limits {

/// Bytes of a draft, so that `conv.info` stays short. Beyond: `too_large`.
inline constexpr std::size_t draft_bytes_max = 8 * 1024;
/// The name of a time zone. Beyond: `bad_request`.
inline constexpr std::size_t time_zone_bytes_max = 64;
/// People whom one user blocks. Beyond: `too_large`.
inline constexpr std::size_t blocks_max = 1000;
/// People who block a user, and whom the user's presence events skip. Beyond:
/// the others get these events. The user never sees any of them.
inline constexpr std::size_t skipped_blockers_max = 1000;
/// Authors in an `author_list`. Beyond: the oldest is forgotten.
inline constexpr std::size_t listed_authors_max = 4;
/// People who take part in a thread. Beyond: whoever was silent longest no
/// longer does.
inline constexpr std::size_t participants_max = 100;
/// A member's unread replies in one conversation. Beyond: one is forgotten, if
/// possible one whose thread has a later one.
inline constexpr std::size_t unread_replies_max = 50;
/// Own messages after a member's read mark whose places are known. Beyond: the
/// oldest are only counted, and a mark among them leaves the rest as unread.
inline constexpr std::size_t sent_ahead_max = 16;

} // namespace caucus::limits
