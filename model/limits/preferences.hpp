// Limits of blocks, notification levels and drafts.
#pragma once

#include <cstddef>

namespace caucus::limits {

/// Bytes of a draft, so that `conv.info` stays short. Beyond: `too_large`.
inline constexpr std::size_t draft_bytes_max = 8 * 1024;
/// People whom one user blocks. Beyond: `too_large`.
inline constexpr std::size_t blocks_max = 1000;
/// People who block a user, and whom the user's presence events skip. Beyond:
/// the others get these events. The user never sees any of them.
inline constexpr std::size_t skipped_blockers_max = 1000;
/// Authors in an `author_list`. Beyond: the oldest is forgotten.
inline constexpr std::size_t listed_authors_max = 4;

} // namespace caucus::limits
