// Limits for blocks, notification levels, drafts and unread state.
#pragma once

#include "support/version_marks.hpp"

#include <cstddef>

namespace caucus::limits {

/// Maximum size of a draft, which keeps `conv.info` responses small. Exceeding
/// the limit returns `too_large`.
inline constexpr std::size_t draft_bytes_max = 8 * 1024;
/// Maximum size of a time zone name. Exceeding the limit returns `bad_request`.
inline constexpr std::size_t time_zone_bytes_max = 64;
/// Maximum users that one user can block. Exceeding the limit returns
/// `too_large`.
inline constexpr std::size_t blocks_max = 1000;
/// Users who block someone stop receiving that user's presence events. This
/// works for at most this many blockers per user; the rest still receive them.
/// A blocker's own presence is always hidden from the blocked user.
inline constexpr std::size_t skipped_blockers_max = 1000;
/// Each shard caches the blocked and blocking users of its last few users who
/// have at least `cached_blocks_min`. Other lists are read for each use.
inline constexpr std::size_t cached_block_lists_max = 4;
inline constinit std::size_t cached_blocks_min = 32;
/// Maximum authors whose latest message or mention is tracked in one
/// `author_list`. The oldest is evicted first.
inline constexpr std::size_t listed_authors_max = 4;
/// Maximum participants per thread. The least recently active is evicted first.
inline constexpr std::size_t participants_max = 100;
/// Maximum unread thread replies listed per member. Further replies are only
/// counted (`unread_reply::omitted`).
inline constexpr std::size_t unread_replies_max = 50;
/// Maximum threads in `unread_replies`. Further unread threads enter the list
/// when others are read.
inline constexpr changed_limit listed_threads_max{0, 4, 50};
static_assert(listed_threads_max.after == unread_replies_max);
/// Maximum followers per thread, which bounds the writes of a reply. Further
/// users are notified only of mentions, and `thread.follow` returns
/// `too_large`.
inline constexpr changed_limit followers_max{0, 4, 1000};
/// Maximum replies that one command reads to count what remains unread. If more
/// remain, the read position advances, but the unread count stays unchanged.
inline constexpr changed_limit recounted_replies_max{0, 4, 1000};
/// Maximum threads that one `mark.thread` marks as read. Older ones stay
/// unread.
inline constexpr changed_limit marked_threads_max{0, 4, 1000};
/// Up to this many followed threads of a departing member are deleted row by
/// row. A larger number needs a range deletion, which slows down reads until
/// compaction.
inline constexpr changed_limit erased_follows_max{0, 4, 32};
/// A member's own messages after their read position do not count as unread. At
/// most this many are tracked individually, and older ones are merged into a
/// count.
inline constexpr std::size_t sent_ahead_max = 16;
/// A read position among the merged messages splits their count by reading at
/// most this many entries per Raft command. A receipt may take several
/// commands.
inline constexpr changed_limit sent_ahead_search_max{0, 5, 1000};

} // namespace caucus::limits
