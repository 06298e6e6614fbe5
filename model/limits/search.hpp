// Limits for `msg.search` and the search index.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// Maximum size of a search query. Exceeding the limit returns `bad_request`.
inline constexpr std::size_t search_text_bytes_max = 256;
/// The default number of search results per page.
inline constexpr std::uint32_t match_page_default = 20;
/// Maximum match positions returned per message.
inline constexpr std::size_t match_places_max = 32;
/// Maximum conversations searched. Above this limit, the result is flagged
/// `incomplete`.
inline constexpr std::size_t search_conversations_max = 12'000;
/// Maximum query words looked up in the index, and bytes indexed per word. The
/// rest of the query is matched against the stored message.
inline constexpr std::size_t search_terms_max = 4;
inline constexpr std::size_t search_term_bytes_max = 24;

/// The maximum work, in rate-limit units, for filling one page of search
/// results after skipping to the pagination cursor. At this limit the page is
/// returned, even if it is empty.
inline constexpr std::uint32_t search_page_units = 4000;
/// The maximum work, in rate-limit units, for skipping to a search's pagination
/// cursor. Above this limit, the result is flagged `incomplete`.
inline constexpr std::uint32_t search_units_max = 20'000;

/// How long changes are batched before indexing, unless a search needs them.
inline constexpr std::chrono::milliseconds index_interval{5000};
/// A shard with fewer bytes of new messages is indexed only once in this many
/// intervals. One search can catch up with this backlog in all shards.
inline constexpr std::size_t index_deferred_bytes_max = 4096;
inline constexpr unsigned index_deferred_rounds = 12;
/// A search index transaction stops adding segments after the equivalent of
/// this many short messages. A search may have to wait for one transaction.
inline constexpr std::size_t index_step_messages = 1000;
/// A search first indexes pending changes, up to the equivalent of this many
/// short messages. Above this limit, the result is flagged `incomplete`.
inline constexpr std::size_t search_catch_up_messages = 5000;
/// Maximum changed conversations tracked per shard for indexing. Above this
/// limit, the indexer rescans all of the shard's conversations.
inline constexpr std::size_t changed_conversations_max = 4096;
/// Indexing rounds skipped after two consecutive failures.
inline constexpr unsigned index_retry_rounds = 12;
/// A search index segment ends after the equivalent of this many short
/// messages. Purging a deleted message rebuilds its segment.
inline constexpr std::size_t index_segment_messages = 4096;
/// Every search reads the messages that were edited after they were indexed. A
/// segment is rebuilt when it has more than one such edit per this many
/// messages.
inline constexpr std::size_t index_messages_per_edit = 64;
/// The size of SQLite's page cache for each open search index.
inline constexpr std::size_t index_cache_kib = 256;
/// Each shard's index caches the segments of this many recently searched
/// conversations, at about 350 bytes per segment, and then empties its cache.
/// A conversation with more segments is not cached.
inline constexpr std::size_t index_cached_conversations_max = 400;
inline constexpr std::size_t index_cached_segments_max = 3;

} // namespace caucus::limits
