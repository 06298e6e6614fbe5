// Limits of the cache for long conversation lists (actors/reading/inbox.hpp).
#pragma once

#include <cstddef>

namespace caucus::limits {

/// A shorter conversation list is read anew for each request.
inline constinit std::size_t inbox_rows_min = 200;
/// The conversations in all of a node's cached lists, at about 250 bytes each.
/// This scales like the other caches. The least recently used lists are
/// evicted, and a list that would fill more than half is never cached.
inline constinit std::size_t inbox_cache_rows = 128UZ * 1024;
/// How many changes to conversation lists a shard remembers. A request that
/// needs an older one reads the user's whole list.
inline constinit std::size_t membership_log_rows = 1024;

} // namespace caucus::limits
